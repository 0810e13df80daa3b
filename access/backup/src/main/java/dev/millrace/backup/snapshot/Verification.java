package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.ErasureLog;
import dev.millrace.backup.format.Integrity;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.PageReader;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.Snapshot;
import dev.millrace.backup.format.Snapshots;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Checks that every blob of every snapshot is in a pack, and reads a share of the packs.
public final class Verification {

  /// So many files are named, and so many lost blobs are traced to their packs.
  private static final int NAMED_FILES = 50;

  private static final int TRACED_BLOBS = 50_000;

  private final Repository repository;
  private final TaskProgress progress;
  private final List<String> incomplete = new ArrayList<>();
  private final AtomicLong readBytes = new AtomicLong();

  public Verification(Repository repository, TaskProgress progress) {
    this.repository = repository;
    this.progress = progress;
  }

  /// Verifies, and leaves a note of damaged files for the next run.
  ///
  /// @param percent the share of the packs to read, which are chosen at random
  public BackupReport run(int percent, Path scratch) {
    List<String> snapshots = repository.snapshots().ids();
    if (snapshots.isEmpty()) {
      throw repository.snapshots().none();
    }
    var _ = ErasureLog.find(repository);
    try (BlobIndex index = BlobIndex.load(repository, scratch, progress::check)) {
      checkSnapshots(snapshots, index);
      readPacks(percent, index);
    }
    SortedMap<String, Integrity> damage = repository.damage();
    List<String> failures = new ArrayList<>();
    damage.entrySet().stream()
        .limit(NAMED_FILES)
        .forEach(it -> failures.add(describe(it.getKey(), it.getValue())));
    incomplete.stream().limit(NAMED_FILES).forEach(failures::add);
    if (!damage.isEmpty()) {
      try {
        repository.noteDamage();
      } catch (MillraceException e) {
        failures.add("the damage could not be noted for the next run: " + e.getMessage());
      }
    }
    return new BackupReport(
        Optional.empty(),
        Map.of(
            "snapshots",
            (long) snapshots.size(),
            "readBytes",
            readBytes.get(),
            "damagedFiles",
            (long) damage.size()),
        List.of(),
        failures);
  }

  private void checkSnapshots(List<String> ids, BlobIndex index) {
    var pages = new PageReader(index);
    Map<String, Integer> lostOfPage = new HashMap<>();
    Set<Id128> lostBlobs = new HashSet<>();
    for (String id : ids.reversed()) {
      long lost = 0;
      for (String page : repository.snapshots().find(id).map(Snapshot::pages).orElse(List.of())) {
        progress.check();
        if (index.markNeeded(Id128.parse(page))) {
          List<Id128> absent =
              pages
                  .ids(page)
                  .map(all -> all.stream().filter(blob -> !index.has(blob)).toList())
                  .orElse(List.of(Id128.parse(page)));
          if (!absent.isEmpty()) {
            lostOfPage.put(page, absent.size());
            absent.stream().limit(TRACED_BLOBS - lostBlobs.size()).forEach(lostBlobs::add);
          }
        }
        lost += lostOfPage.getOrDefault(page, 0);
      }
      if (lost > 0) {
        incomplete.add(
            message(
                "snapshot "
                    + id
                    + " lacks "
                    + lost
                    + " of its parts: 'millrace backup run' adds those that the store still has; to give the snapshot up, move its file out of the folder 'snapshots'"));
      }
    }
    if (!lostBlobs.isEmpty()) {
      index.reportMissingPacks(lostBlobs);
    }
  }

  private void readPacks(int percent, BlobIndex index) {
    long totalBytes = index.packBytes() / 100 * percent;
    // Evenly spaced from a random start, so that the share is exact and each pack gets its turn.
    var credit = new AtomicInteger(new SecureRandom().nextInt(100));
    try (var pool = new WorkerPool<>(() -> new PackReader(repository))) {
      index.forEachPack(pack -> {
        if (credit.addAndGet(percent) >= 100) {
          credit.addAndGet(-100);
          pool.submit(reader -> {
            reader.verify(pack);
            long done = readBytes.addAndGet(pack.fileBytes());
            progress.at(done, Math.max(done, totalBytes));
          });
        }
      });
      pool.await();
    }
  }

  private String describe(String file, Integrity found) {
    if (found == Integrity.CORRECTED) {
      return message(
          file
              + " is damaged, and nothing is lost yet: run 'millrace backup run', which mends it, and check the disk");
    }
    return message(
        file
            + " is missing or damaged: "
            + (Snapshots.isSnapshot(file)
                ? "move it away to go on without this snapshot"
                : "run 'millrace backup run', which copies what the store still has"));
  }

  private String message(String text) {
    return String.valueOf(repository.target().failure(ErrorCode.CORRUPT_DATA, text).getMessage());
  }
}
