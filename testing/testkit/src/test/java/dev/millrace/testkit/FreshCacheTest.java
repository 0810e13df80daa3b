package dev.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ReadBarrier;
import dev.millrace.base.ReadScope;
import dev.millrace.net.ExpiringCache;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FreshCacheTest {
  private final SettableClock clock = new SettableClock(0);
  private final ExpiringCache<String, String> cache = new ExpiringCache<>(clock);

  @Test
  void whileOneCallerRenewsAValueOthersUseItUntilItsSecondIsOver() {
    assertThat(cache.get("key", _ -> "old")).isEqualTo("old");
    clock.advanceMillis(900);

    String renewed =
        cache.get(
            "key",
            _ -> {
              assertThat(cache.get("key", _ -> "needless")).isEqualTo("old");
              clock.advanceMillis(100);
              assertThat(cache.get("key", _ -> "revoked")).isEqualTo("revoked");
              return "new";
            });

    assertThat(renewed).isEqualTo("new");
  }

  @Test
  void aPermissionThatIsRevokedAfterABarrierIsGoneASecondAfterThatBarrier() {
    var replica = new LaggingReplica("allowed");
    ReadScope.call(
        clock,
        () -> {
          var _ = replica.read();
          replica.acknowledged = "revoked";
          clock.advanceMillis(700);
          return assertThat(cache.get("key", _ -> replica.read())).isEqualTo("allowed");
        });

    clock.advanceMillis(300);

    assertThat(cache.get("key", _ -> replica.read())).isEqualTo("revoked");
  }

  @Test
  void anOlderBarrierDoesNotBringAForgottenValueBack() {
    var replica = new LaggingReplica("allowed");
    String read =
        ReadScope.call(
            clock,
            () -> {
              var _ = replica.read();
              replica.acknowledged = "revoked";
              CompletableFuture.runAsync(cache::clear, Thread.ofVirtual()::start).join();
              return cache.get("key", _ -> replica.read());
            });

    assertThat(read).isEqualTo("revoked");
  }

  /// A replica that catches up only at a barrier.
  private static final class LaggingReplica {
    String acknowledged;
    private String applied;

    LaggingReplica(String value) {
      acknowledged = value;
      applied = value;
    }

    String read() {
      return ReadScope.query(barrier -> {
        if (barrier.point().isEmpty()) {
          barrier.set(Optional.of(new ReadBarrier.Point(1, 1)));
          applied = acknowledged;
        }
        return applied;
      });
    }
  }
}
