package dev.millrace.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.backup.targets.StandInS3;
import dev.millrace.base.Id128;
import dev.millrace.content.erased.ErasedList;
import dev.millrace.testkit.SettableClock;
import dev.millrace.wire.crypto.DataKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// When an erasure begins to hold for the snapshots in a bucket.
@Tag("slow")
final class ErasureLogTest {
  private static final ErasedList ERASED = new ErasedList(Map.of(new Id128(1, 2), 3L));

  private final SettableClock clock =
      new SettableClock(Instant.parse("2026-03-02T10:00:00Z").toEpochMilli());
  private final StandInS3 server = new StandInS3(clock);
  private final Repository repository =
      new Repository(server.target(), new BackupKey(DataKey.random(new SecureRandom())), List.of());

  @AfterEach
  void close() {
    server.close();
  }

  private void runAfterDays(int days, ErasedList ofStore) {
    clock.advanceMillis(Duration.ofDays(days).toMillis());
    var _ = ErasureLog.extend(repository, ofStore);
    var _ = repository.target().renewLocks();
  }

  private boolean holds() {
    return !ErasureLog.effectiveErasures(repository).orElseThrow().isEmpty();
  }

  @Test
  void withoutObjectLockItHoldsAtOnce() {
    repository.target().create();
    runAfterDays(0, ErasedList.EMPTY);
    runAfterDays(1, ERASED);
    assertThat(holds()).isTrue();
    assertThat(ErasureLog.describeDelayedErasures(repository)).isEmpty();
  }

  @Test
  void itWaitsForTheLocksOfTheLastRunBeforeItWhateverTheStoreDoes() {
    server.lockFor(28);
    runAfterDays(0, ErasedList.EMPTY);
    runAfterDays(100, ErasedList.EMPTY);
    runAfterDays(1, ERASED);
    assertThat(ErasureLog.describeDelayedErasures(repository))
        .get()
        .asString()
        .contains("until 2026-07-09T00:00:00Z");

    // The store ends the default retention, writes the file again, and destroys all that it can.
    server.lockFor(0);
    repository.repair(ErasureLog.FILE);
    clock.advanceMillis(Duration.ofDays(26).toMillis());
    repository.repair(ErasureLog.FILE);
    server.destroyUnlocked();
    assertThat(holds()).isFalse();

    clock.advanceMillis(Duration.ofDays(2).toMillis());
    assertThat(holds()).isTrue();
    assertThat(ErasureLog.describeDelayedErasures(repository)).isEmpty();
  }
}
