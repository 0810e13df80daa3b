package dev.millrace.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.backup.FaultyTarget.Fault;
import dev.millrace.backup.format.Snapshots;
import dev.millrace.backup.format.TargetMarker;
import dev.millrace.client.operation.BackupOperations.BackupAction;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import dev.millrace.monitoring.backup.DiskRecords;
import dev.millrace.monitoring.backup.SnapshotRetention;
import dev.millrace.testkit.Seeds;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs, prunes and verifications meet random faults, and are interrupted after any write. The seed
/// fixes the steps and their faults; the names of packs and the order of threads still vary.
@Tag("slow")
final class FaultyTargetTest {

  private static final List<String> RULES = List.of("1d", "3d", "2h,2d,2w");

  private final Random random = new Random(Seeds.seed("FaultyTargetTest"));

  /// What the store had at the moment of each snapshot.
  private final Map<String, Map<String, String>> saved = new HashMap<>();

  /// What each snapshot gave after the last step.
  private final Map<String, Map<String, String>> readable = new TreeMap<>();

  /// The snapshots that a task has seen. One whose run or prune broke off may be there or not.
  private final Set<String> acknowledged = new HashSet<>();

  @Test
  void temporaryFaultsLoseNoDataAndEverySnapshotListedAsCompleteCanBeRestored(
      @TempDir Path folder) {
    for (int round = 0; round < Seeds.rounds(3); round++) {
      saved.clear();
      readable.clear();
      try (var store = new SavedStore(folder.resolve("round-" + round))) {
        for (int phase = 0; phase < 3; phase++) {
          for (int step = 0; step < 8; step++) {
            faultyStep(store);
          }
          recover(store);
          damageForGood(store);
        }
        recover(store);
      }
    }
  }

  private void faultyStep(SavedStore store) {
    for (int change = random.nextInt(4); change > 0; change--) {
      store.put(
          "f" + random.nextInt(10), List.of(10, 3000, 20_000, 400_000).get(random.nextInt(4)));
    }
    store.remove("f" + random.nextInt(20));
    store.passHours(1 + random.nextInt(30));
    if (random.nextInt(3) == 0) {
      store.target.fillCache();
    }
    List<SnapshotSummary> before = asWritten(store);
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (int i = random.nextInt(4); i > 0; i--) {
      faults.add(List.of(Fault.values()).get(random.nextInt(Fault.values().length)));
    }
    String where = List.of("", "", "packs", "index", "snapshots", "copies").get(random.nextInt(6));
    double rate = List.of(0.03, 0.3, 1.0).get(random.nextInt(3));
    var dice = new Random(random.nextLong());
    store.target.misbehave(
        (fault, file) -> faults.contains(fault) && file.contains(where) && dice.nextDouble() < rate,
        random.nextInt(3) == 0 ? 1 + random.nextInt(14) : Integer.MAX_VALUE);
    Optional<String> rule = Optional.empty();
    BackupReport report;
    switch (random.nextInt(6)) {
      case 0, 1 -> report = store.run(BackupAction.RUN);
      case 2 -> report = store.run(BackupAction.VERIFY);
      case 3 -> {
        rule = Optional.of(SnapshotRetention.DEFAULT);
        report = store.run(BackupAction.SCHEDULED);
      }
      default -> {
        rule = Optional.of(RULES.get(random.nextInt(RULES.size())));
        report = store.prune(rule.get(), false);
      }
    }
    store.target.behave();
    String step = "%s in '%s' at %s: %s".formatted(faults, where, rate, report);
    List<SnapshotSummary> all =
        Stream.concat(before.stream(), asWritten(store).stream()).distinct().toList();
    assertThat(store.open().snapshots().ids())
        .as(step)
        .containsAll(
            rule
                .map(it -> SnapshotRetention.parse(it).idsToKeep(all, Set.of()))
                .orElse(readable.keySet())
                .stream()
                .filter(acknowledged::contains)
                .toList());
    requireNoLoss(store, step);
  }

  private static List<SnapshotSummary> asWritten(SavedStore store) {
    Snapshots snapshots = store.open().snapshots();
    return snapshots.ids().stream().map(id -> snapshots.require(id).summary("")).toList();
  }

  private void requireNoLoss(SavedStore store, String step) {
    List<String> ids = store.open().snapshots().ids();
    readable.keySet().retainAll(ids);
    for (String id : ids) {
      saved.putIfAbsent(id, Map.copyOf(store.contents));
      if (store.hasAllRows(id) || readable.containsKey(id)) {
        assertThat(store.hasAllRows(id)).as("rows of %s after %s", id, step).isTrue();
        Map<String, String> files = store.read(id);
        assertThat(files.keySet()).as(step).isEqualTo(saved.get(id).keySet());
        files.values().removeIf("lost"::equals);
        assertThat(saved.get(id).entrySet()).as(step).containsAll(files.entrySet());
        assertThat(files.entrySet())
            .as("%s after %s", id, step)
            .containsAll(readable.getOrDefault(id, Map.of()).entrySet());
        readable.put(id, files);
      }
    }
    acknowledged.clear();
    acknowledged.addAll(
        new DiskRecords(store.catalog, store.clock)
            .get("/usb", TargetMarker.FIRST_DISK)
            .snapshots()
            .expected());
  }

  /// Without faults, a verification and a run give a complete snapshot and a true listing.
  private void recover(SavedStore store) {
    var _ = store.run(BackupAction.VERIFY);
    requireTrueListing(store);
    BackupReport run = store.run(BackupAction.RUN);
    assertThat(run.snapshot()).as("%s", run).isPresent();
    requireNoLoss(store, "recovery " + run);
    assertThat(store.listed().getLast().missingChunks()).as("%s", run).isZero();
    requireTrueListing(store);
  }

  private void requireTrueListing(SavedStore store) {
    for (SnapshotSummary snapshot : store.listed()) {
      assertThat(
              store.hasAllRows(snapshot.id())
                  && store.read(snapshot.id()).equals(saved.get(snapshot.id())))
          .as("whether %s restores", snapshot)
          .isEqualTo(snapshot.missingChunks() == 0);
    }
  }

  /// Any one file or sector may cost chunks, but no row.
  private void damageForGood(SavedStore store) {
    List<Map.Entry<String, byte[]>> files = List.copyOf(store.target.files().entrySet());
    Map.Entry<String, byte[]> file = files.get(random.nextInt(files.size()));
    int offset =
        random.nextInt(file.getValue().length)
            / FaultyTarget.SECTOR_BYTES
            * FaultyTarget.SECTOR_BYTES;
    switch (random.nextInt(3)) {
      case 0 -> store.target.lose(file.getKey());
      case 1 -> store.target.zero(file.getKey(), offset, FaultyTarget.SECTOR_BYTES);
      default -> store.target.breakSector(file.getKey(), offset);
    }
    readable.replaceAll((_, _) -> Map.of());
    requireNoLoss(store, "damage to " + file.getKey());
  }
}
