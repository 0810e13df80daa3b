package dev.millrace.net;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The deadline and volume epoch that accompany every call to a [ChunkService]. Calls to other
/// nodes also carry a token, which the remote service adds, so callers never handle tokens.
///
/// A call times out when it stalls, not when it is slow: any progress restarts its full timeout.
///
/// @param deadlineNanos when the caller abandons a call that has made no progress at all, on this
///   machine's [Clock#nanoTime]
/// @param epoch the version number of the volume's catalog entry, as far as the caller knows.
///   Storage nodes reject writes with an outdated epoch
/// @param forRepair whether the call is background work that no user is waiting for
public record ChunkContext(
    long deadlineNanos, long epoch, CallProgress progress, boolean forRepair) {
  /// The longest timeout of any call. It allows for a disk that syncs slowly under load.
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

  /// Creates the context for a call on a user's behalf that starts now.
  public ChunkContext(long deadlineNanos, long epoch) {
    this(deadlineNanos, epoch, new CallProgress(), false);
  }

  /// Returns the context of a call inside this process that begins now.
  public static ChunkContext of(long epoch) {
    return new ChunkContext(Clock.system().nanoTime() + TIMEOUT_NANOS, epoch);
  }

  /// Returns the context for a repair call that starts now.
  public static ChunkContext ofRepair(long epoch) {
    return new ChunkContext(
        Clock.system().nanoTime() + TIMEOUT_NANOS, epoch, new CallProgress(), true);
  }

  /// The time remaining for the call to make further progress, or zero if it has timed out.
  public Duration timeLeft() {
    // Progress postpones the deadline. If a call with a timeout of 10 s last made progress 7 s
    // after its start, it times out 17 s after its start.
    return Duration.ofNanos(
        Math.max(0, deadlineNanos + progress.nanosUntilLastProgress() - Clock.system().nanoTime()));
  }

  /// Rejects a call that its caller has stopped waiting for.
  ///
  /// @throws MillraceException TIMEOUT if the deadline has passed
  public void checkDeadline() {
    if (timeLeft().isZero()) {
      throw new MillraceException(
          ErrorCode.TIMEOUT,
          "chunk: the call came after its deadline: call again with a later one");
    }
  }
}
