package dev.millrace.testkit;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Polls until another process or thread has done something.
public final class Await {
  private static final Duration LIMIT =
      Duration.ofSeconds(Long.getLong("millrace.cluster.timeout", 180));
  private static final Duration PAUSE = Duration.ofMillis(200);

  private Await() {}

  /// Asks until the answer is the wanted one, and prints how long that took. A failure of Millrace
  /// means "not yet".
  public static <T> T until(String what, Callable<T> question, Predicate<T> wanted)
      throws Exception {
    return until(what, LIMIT, question, wanted);
  }

  /// Waits for something that is known to take long.
  public static <T> T until(String what, Duration limit, Callable<T> question, Predicate<T> wanted)
      throws Exception {
    long startNanos = Clock.system().nanoTime();
    Object last = "nothing";
    while (millisSince(startNanos) < limit.toMillis()) {
      try {
        T answer = question.call();
        if (wanted.test(answer)) {
          System.out.println(what + ": after " + millisSince(startNanos) + " ms");
          return answer;
        }
        last = answer;
      } catch (MillraceException e) {
        last = e;
      }
      Waits.pause(what, PAUSE);
    }
    throw new AssertionError(what + ": not within " + limit.toSeconds() + " s; last seen: " + last);
  }

  public static long millisSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMillis(Clock.system().nanoTime() - startNanos);
  }
}
