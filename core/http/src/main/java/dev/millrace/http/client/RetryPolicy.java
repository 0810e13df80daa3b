package dev.millrace.http.client;

import java.time.Duration;
import java.util.function.Consumer;

/// How often a request is sent when it fails in a way that may pass. The first pause lasts 200 ms,
/// and each further one twice as long.
///
/// @param attempts includes the first one
/// @param pause waits, and may throw to give up
public record RetryPolicy(int attempts, Consumer<Duration> pause) {
  /// For a caller that repeats a request by itself.
  public static final RetryPolicy NEVER = new RetryPolicy(1, _ -> {});

  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);

  /// Whether the same request may get a better status a moment later.
  public static boolean temporary(int status) {
    return status == 408 || status == 429 || (status >= 500 && status != 501);
  }

  /// Pauses after a failed attempt, and says whether another one follows. After the last attempt it
  /// returns at once.
  ///
  /// @param attempt counts from 1
  public boolean pauseAfter(int attempt) {
    if (attempt >= attempts) {
      return false;
    }
    pause.accept(FIRST_PAUSE.multipliedBy(1L << (attempt - 1)));
    return true;
  }
}
