package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.KeyHistory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The judge of the load finds what it is there to find.
final class KeyHistoryTest {
  private final KeyHistory history = new KeyHistory();

  @BeforeEach
  void oneWriteIsAcknowledgedAndOneIsInFlight() {
    history.writing("a");
    history.acknowledged();
    history.writing("b");
  }

  @Test
  void aWriteInFlightMayBeMissedUntilItWasSeen() {
    int early = history.oldestAllowed();
    assertThat(read("a")).isEmpty();
    assertThat(read("b")).isEmpty();
    assertThat(history.read(early, Optional.of("a"))).isEmpty();
    assertThat(read("a")).get().asString().startsWith("stale");
    assertThat(history.versions(List.of("a"))).isPresent();
  }

  @Test
  void otherBytesAndAMissingKeyAreFound() {
    assertThat(read("c")).get().asString().startsWith("torn");
    assertThat(history.read(history.oldestAllowed(), Optional.empty())).isPresent();
  }

  @Test
  void onlyAWriteThatWasNotAcknowledgedMayBeMissingAtTheEnd() {
    assertThat(history.versions(List.of("a"))).isEmpty();
    assertThat(history.versions(List.of("a", "b"))).isEmpty();
    assertThat(history.versions(List.of("b"))).isPresent();
    assertThat(history.versions(List.of("a", "a", "b"))).isPresent();
  }

  private Optional<String> read(String digest) {
    return history.read(history.oldestAllowed(), Optional.of(digest));
  }
}
