package dev.millrace.catalog.raft;

import dev.millrace.base.Clock;
import java.lang.reflect.Field; // NOLINT: Ratis can't change its time-outs while it runs
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/// Makes a running server of Ratis, the Raft library, use an adaptive [ElectionTimeout] instead of
/// a fixed one. The timeout determines how long a follower waits for its leader and rejects other
/// candidates, how long a candidate waits for votes, and how long a leader waits for a quorum.
/// Thread-safe.
final class RatisTimeouts implements DivisionProperties {
  /// After losing its quorum, a leader doesn't stand for election for this many configured
  /// timeouts. If it has the longest log among the remaining masters, nobody can be elected during
  /// that time.
  private static final int STEP_DOWN_TIMEOUTS = 4;

  /// The minimum timeout last returned to this thread. Ratis reads the minimum and then the
  /// maximum, and its follower thread would die if the maximum had dropped below that minimum in
  /// between.
  private final ThreadLocal<Integer> lastMinimum =
      ThreadLocal.withInitial(() -> 0); // NOLINT: Ratis passes nothing from one call to the next

  private final DivisionProperties fixed;
  private final DivisionInfo info;
  private final ElectionTimeout timeout;

  private RatisTimeouts(RaftServer.Division raft, Duration configured, Clock clock) {
    this.fixed = raft.properties();
    this.info = raft.getInfo();
    this.timeout = new ElectionTimeout(configured, clock, info.getCurrentTerm());
  }

  /// Replaces the fixed time-outs of a server that has started.
  static void install(RaftServer.Division raft, Duration configured, Clock clock) {
    try {
      field(raft, "divisionProperties").set(raft, new RatisTimeouts(raft, configured, clock));
      field(raft, "leaderStepDownWaitTime")
          .set(raft, time(configured.multipliedBy(STEP_DOWN_TIMEOUTS)));
      // Otherwise, the first election would use its own fixed timeouts.
      ((AtomicBoolean) field(raft, "firstElectionSinceStartup").get(raft)).set(false);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("bug: this version of Ratis keeps its time-outs elsewhere", e);
    }
  }

  private static Field field(RaftServer.Division raft, String name) throws NoSuchFieldException {
    Field field = raft.getClass().getDeclaredField(name); // NOLINT: Ratis has no setter for it
    field.setAccessible(true); // NOLINT: Ratis has no setter for this field
    return field;
  }

  static TimeDuration time(Duration time) {
    return TimeDuration.valueOf(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Duration currentTimeout() {
    return timeout.forTerm(info.getCurrentTerm(), info.getLeaderId() != null);
  }

  @Override
  public TimeDuration minRpcTimeout() {
    return time(currentTimeout());
  }

  @Override
  public int minRpcTimeoutMs() {
    int millis = Math.toIntExact(currentTimeout().toMillis());
    lastMinimum.set(millis);
    return millis;
  }

  @Override
  public TimeDuration maxRpcTimeout() {
    return time(currentTimeout().multipliedBy(2));
  }

  @Override
  public int maxRpcTimeoutMs() {
    int least = lastMinimum.get();
    lastMinimum.remove();
    return Math.max(least, Math.toIntExact(2 * currentTimeout().toMillis()));
  }

  @Override
  public TimeDuration rpcSleepTime() {
    return fixed.rpcSleepTime();
  }

  @Override
  public TimeDuration rpcSlownessTimeout() {
    return fixed.rpcSlownessTimeout();
  }
}
