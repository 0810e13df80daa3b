package dev.millrace.net.storage;

import static dev.millrace.net.storage.ReplayFilter.Verdict.FIRST;
import static dev.millrace.net.storage.ReplayFilter.Verdict.REPEATED;
import static dev.millrace.net.storage.ReplayFilter.Verdict.RETIRED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ReplayFilterTest {
  private static final int NONCES = 32;
  private static final int TOKENS = 8;
  private static final long LIFETIME_MILLIS = Grants.LIFETIME.toMillis();

  private long ageMillis;
  private long skewMillis;
  private final Clock clock =
      new Clock() {
        @Override
        public long currentMillis() {
          return 1_800_000_000_000L + ageMillis + skewMillis;
        }

        @Override
        public long nanoTime() {
          return TimeUnit.MILLISECONDS.toNanos(ageMillis);
        }
      };
  private final ReplayFilter seen = new ReplayFilter(NONCES, TOKENS, clock::currentMillis);

  private long newToken() {
    ageMillis++;
    return clock.currentMillis() + LIFETIME_MILLIS;
  }

  private void use(long token, int times) {
    for (int nonce = times; nonce > 0; nonce--) {
      assertThat(seen.checkAndRemember(token, nonce)).isEqualTo(FIRST);
    }
  }

  @Test
  void onlyTheBusiestTokenIsRetiredWhenNoncesAbound() {
    long quiet = newToken();
    long busy = newToken();
    use(quiet, 1);
    use(busy, NONCES);
    assertThat(seen.checkAndRemember(busy, 1)).isEqualTo(RETIRED);
    assertThat(seen.checkAndRemember(quiet, 1)).isEqualTo(REPEATED);
    assertThat(seen.checkAndRemember(quiet, 2)).isEqualTo(FIRST);
  }

  @Test
  void expiredTokensMakeRoomFirstAndStayRefusedWhenTimeGoesBack() {
    long old = newToken();
    use(old, 2);
    ageMillis += LIFETIME_MILLIS;
    long busy = newToken();
    use(busy, NONCES);
    assertThat(seen.checkAndRemember(busy, 1)).isEqualTo(REPEATED);
    skewMillis = -30_000;
    assertThat(seen.checkAndRemember(old, 1)).isEqualTo(RETIRED);
    use(newToken(), 1);
  }

  @Test
  void theTokenThatEndsFirstIsRetiredWhenTokensAbound() {
    long first = newToken();
    long second = newToken();
    use(second, 1);
    use(first, 1);
    for (int i = 1; i < TOKENS; i++) {
      use(newToken(), 1);
    }
    assertThat(seen.checkAndRemember(first, 1)).isEqualTo(RETIRED);
    assertThat(seen.checkAndRemember(second, 1)).isEqualTo(REPEATED);
  }

  @Test
  void aClockThatWasAheadKeepsNoNewTokenOut() {
    skewMillis = 30_000;
    use(newToken(), 1);
    skewMillis = 0;
    use(newToken(), 1);
  }

  @Test
  void noRequestPassesTwiceAndOneNewTokenIsAlwaysEnough() {
    record Request(long token, long nonce) {}
    List<Request> passed = new ArrayList<>();
    long[] held = new long[TOKENS + 3];
    for (int nonce = 0; nonce < 500; nonce++) {
      int caller = nonce % 3 == 0 ? nonce % held.length : nonce % 2;
      if (seen.checkAndRemember(held[caller], nonce) != FIRST) {
        held[caller] = newToken();
        assertThat(seen.checkAndRemember(held[caller], nonce)).isEqualTo(FIRST);
      }
      passed.add(new Request(held[caller], nonce));
      assertThat(passed).noneMatch(old -> seen.checkAndRemember(old.token(), old.nonce()) == FIRST);
      assertThat(seen.size()).isLessThanOrEqualTo(NONCES + TOKENS);
    }
  }
}
