package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.DamageNote;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.Repository;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.monitoring.backup.VerificationProgress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Verifies a backup target (the place where backups are stored): it reads all metadata files and a
/// fraction of the pack files that hold the data, and checks that every snapshot has all its parts.
/// It records what it finds in the target's `DamageNote`, a file that later backup tasks read, and
/// changes nothing else in the target.
///
/// In every method, `scratch` is a local folder for temporary files.
public final class Verification {

  private final Repository repository;

  /// The store's own record of the target's snapshots, which reveals any that have disappeared.
  private final KnownSnapshots knownSnapshots;

  private final TaskProgress progress;
  private final AtomicLong readBytes = new AtomicLong();

  public Verification(Repository repository, KnownSnapshots knownSnapshots, TaskProgress progress) {
    this.repository = repository;
    this.knownSnapshots = knownSnapshots;
    this.progress = progress;
  }

  /// Runs a verification, and reports every problem.
  ///
  /// @param percent the percentage of packs to read, chosen at random
  public BackupReport run(int percent, Path scratch) {
    // Choose evenly spaced packs from a random start, so that the percentage is exact and every
    // pack has the same chance. Each pack adds `percent` to a credit, and is chosen when the credit
    // reaches 100. With 25 percent, for example, every fourth pack is chosen.
    var credit = new AtomicInteger(new SecureRandom().nextInt(100));
    return run(
        _ -> credit.updateAndGet(before -> before % 100 + percent) >= 100,
        percent / 100.0,
        /* onlyNew= */ false,
        scratch);
  }

  /// Records any damage that a task such as a restore ran into while reading the target, and its
  /// effect on each snapshot. Returns a message about the first problem, or empty if there is no
  /// new damage. If the recording itself fails, that is also returned as a message, because an
  /// exception would hide the outcome of the task that was reading.
  public Optional<String> recordDamageAfterReading(Path scratch) {
    if (!repository.hasSeenDamage()) {
      return Optional.empty();
    }
    try {
      return run(/* chosen= */ _ -> false, /* share= */ 0, /* onlyNew= */ true, scratch)
          .failures()
          .stream()
          .findFirst();
    } catch (MillraceException e) {
      return Optional.of(
          ProblemMessages.message(
              repository,
              "damage was found while reading, but has not been recorded: run 'millrace backup verify'"));
    }
  }

  /// Reads all data if the newest snapshot is known to have lost parts. A restore or a partial
  /// verification finds only some of the damage. Without a full read, the next snapshot could rely
  /// on damaged data that hasn't been found yet.
  public void verifyAllIfNewestDamaged(Path scratch) {
    Set<String> damaged = DamageNote.find(repository).orElse(DamageNote.EMPTY).snapshots().keySet();
    // Snapshot ids are listed oldest first, so this tests only the newest one.
    if (!damaged.isEmpty()
        && repository.snapshots().ids().reversed().stream().limit(1).anyMatch(damaged::contains)) {
      var _ = run(/* percent= */ 100, scratch);
    }
  }

  /// Verifies the packs in a range of slices. Packs are divided by their ids into
  /// `VerificationProgress.SLICES` slices, so that scheduled backups can verify the target a little
  /// at a time. Damage is reported as a failure only if some of it is new.
  ///
  /// @param to the end of the range, exclusive
  public BackupReport readSlices(int from, int to, Path scratch) {
    Predicate<Id128> chosen =
        pack -> {
          // Scale the first 64 bits of the pack's random id to a number from 0 to SLICES - 1.
          long slice = Math.unsignedMultiplyHigh(pack.high(), VerificationProgress.SLICES);
          return slice >= from && slice < to;
        };
    return run(
        chosen, (double) (to - from) / VerificationProgress.SLICES, /* onlyNew= */ true, scratch);
  }

  /// Reads the metadata files and the chosen packs, and checks every snapshot for missing parts.
  ///
  /// @param share the expected fraction of packs that are chosen, for progress reports
  /// @param onlyNew if true, damage is left out of the report when earlier tasks have already
  ///   recorded all of it
  private BackupReport run(Predicate<Id128> chosen, double share, boolean onlyNew, Path scratch) {
    List<String> ids = repository.snapshots().ids();
    Optional<String> missing = ProblemMessages.missing(repository, knownSnapshots.expected(), ids);
    if (ids.isEmpty() && missing.isEmpty()) {
      throw repository.snapshots().noSnapshotsError();
    }
    try (TargetInspection inspection =
        TargetInspection.begin(repository, scratch, progress, /* unindexed= */ _ -> {})) {
      if (!ids.isEmpty()) {
        // The documents are the target's metadata files, each of which is stored twice.
        TargetInspection.documents(ids)
            .forEach(document -> {
              progress.check();
              // This reads both copies, and records any damage in `repository.damage()`.
              var _ = repository.needsRepair(document);
            });
      }
      readPacks(inspection.index(), chosen, share);
      // Look up the parts that each snapshot needs, and count those that are missing.
      List<SnapshotState> states = inspection.markNeeded(ids);
      knownSnapshots.recordStates(states);
      List<String> failures = new ArrayList<>(missing.stream().toList());
      List<SnapshotState> incomplete =
          states.reversed().stream().filter(it -> it.absentParts() > 0).toList();
      // List the target's damaged files, the incomplete snapshots (newest first), and the versions
      // of users' files that are affected.
      if (!onlyNew || !inspection.newDamage().isEmpty()) {
        repository.damage().keySet().stream()
            .limit(ProblemMessages.MAX_LISTED)
            .forEach(file -> failures.add(ProblemMessages.damagedFile(repository, file)));
        incomplete.stream()
            .limit(ProblemMessages.MAX_LISTED)
            .forEach(it -> failures.add(ProblemMessages.damaged(repository, it)));
        failures.addAll(DamagedFiles.of(inspection.index(), incomplete, progress));
      }
      // This returns an error message if the note can't be written.
      inspection.writeDamageNote(states).ifPresent(failures::add);
      return new BackupReport(
          /* snapshot= */ Optional.empty(),
          Map.of(
              "snapshots",
              (long) ids.size(),
              "readBytes",
              readBytes.get(),
              "damagedFiles",
              (long) repository.damage().size()),
          /* notes= */ List.of(),
          failures);
    }
  }

  private void readPacks(BlobIndex index, Predicate<Id128> chosen, double share) {
    long totalBytes = (long) (index.packs().bytes() * share);
    try (var pool = WorkerPool.withShortQueue(() -> new PackReader(repository))) {
      index
          .packs()
          .forEach(pack -> {
            if (chosen.test(pack.id())) {
              pool.submit(reader -> {
                index.verify(reader, pack);
                long done = readBytes.addAndGet(pack.fileBytes());
                progress.report(done, Math.max(done, totalBytes));
              });
            }
          });
      pool.await();
    }
  }
}
