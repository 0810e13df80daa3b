package dev.millrace.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.BackupOperations.BackupAction;
import dev.millrace.client.operation.BackupOperations.BackupOptOut;
import dev.millrace.model.cluster.Problem;
import dev.millrace.monitoring.backup.BackupHealth;
import dev.millrace.monitoring.backup.BackupRecords;
import dev.millrace.monitoring.backup.DiskRecords;
import dev.millrace.records.Records;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `health` and the alerts say about files that have one copy.
@SuppressWarnings("NullAway.Init") // JUnit calls open first
final class ProtectionTest {
  private static final String ALERT = "backup/not-protected";

  private SavedStore store;
  private BackupHealth health;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = new SavedStore(folder);
    health = new BackupHealth(store.catalog, store.clock);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aReminderBecomesAProblemAndAnAlertADayAfterTheFirstFile() {
    store.passHours(48);
    assertThat(problems()).as("an empty store").isEmpty();

    store.put("a", 10);
    store.passHours(23);
    store.put("b", 10);
    assertThat(problems()).extracting(Problem::reminder).containsExactly(true);
    assertThat(health.addTo(Map.of())).doesNotContainKey(ALERT);

    store.passHours(2);
    assertThat(problems()).extracting(Problem::reminder).containsExactly(false);
    assertThat(health.addTo(Map.of())).containsKey(ALERT);
  }

  @Test
  void anOptOutSilencesItUntilItIsWithdrawn() {
    store.put("a", 10);
    store.passHours(25);
    for (boolean optedOut : List.of(true, false)) {
      new Records(store.catalog)
          .change(
              BackupRecords.OPT_OUT.put(BackupRecords.SINGLETON_KEY, new BackupOptOut(optedOut)));
      assertThat(problems().isEmpty()).isEqualTo(optedOut);
      assertThat(health.addTo(Map.of()).containsKey(ALERT)).isEqualTo(!optedOut);
    }
  }

  @Test
  void onlyABackupThatIsKnownToBeOnAnotherDiskProtects() {
    store.put("a", 10);
    store.passHours(25);
    store.run(BackupAction.RUN);

    markBackup(Optional.of(true));
    assertThat(problems())
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains("same disk");
    markBackup(Optional.empty());
    assertThat(problems())
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains("can't confirm");
    markBackup(Optional.of(false));
    assertThat(problems()).isEmpty();
    assertThat(health.addTo(Map.of())).isEmpty();
  }

  private void markBackup(Optional<Boolean> onStoreDisk) {
    var disks = new DiskRecords(store.catalog, store.clock);
    String address = store.target.address();
    disks
        .disksOf(address)
        .forEach(disk -> disks.update(address, disk.name(), it -> it.withOnStoreDisk(onStoreDisk)));
  }

  private List<Problem> problems() {
    return health.problems().stream().filter(it -> it.what().contains("not protected")).toList();
  }
}
