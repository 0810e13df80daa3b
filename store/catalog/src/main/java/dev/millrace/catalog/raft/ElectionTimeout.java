package dev.millrace.catalog.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.time.Duration;

/// Computes a master's current election timeout. It is longer than the configured value while the
/// machine is overloaded, and after elections that produced no leader. Thread-safe.
///
/// Correctness doesn't depend on the timeout, because queries are confirmed by a quorum rather than
/// by a lease (see [LeaderTerm]).
final class ElectionTimeout {
  /// The number of leaderless terms allowed before the timeout grows. A few are normal, because
  /// votes can be split.
  private static final int TERMS_BEFORE_BACK_OFF = 2;

  private static final int MAX_DOUBLINGS = 3;

  private final Duration configured;
  private final Clock clock;

  /// The last term whose leader was known.
  @GuardedBy("this")
  private long lastTermWithLeader;

  ElectionTimeout(Duration configured, Clock clock, long term) {
    this.configured = configured;
    this.clock = clock;
    this.lastTermWithLeader = term;
  }

  /// Returns the timeout for a term. `clock.stretch` lengthens it under overload, and it doubles
  /// with each further term that has no leader. A new term begins only after a quorum has responded
  /// to a pre-vote, so the timeout doesn't grow while the other masters are down.
  synchronized Duration forTerm(long term, boolean hasLeader) {
    if (hasLeader) {
      lastTermWithLeader = term;
    }
    int doublings = Math.clamp(term - lastTermWithLeader - TERMS_BEFORE_BACK_OFF, 0, MAX_DOUBLINGS);
    return clock.stretch(configured).multipliedBy(1L << doublings);
  }
}
