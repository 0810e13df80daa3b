package dev.millrace.catalog.raft;

import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.model.cluster.Addresses;
import dev.millrace.net.WriteLatency;
import dev.millrace.net.trust.NodeKeySelector;
import dev.millrace.net.trust.PeerTrust;
import java.time.Duration;
import java.util.function.Supplier;

/// The settings for a master's Raft communication with the other masters.
///
/// @param bindHost the address that the Raft port listens on
/// @param addresses the addresses at which the others reach this node
/// @param electionTimeout a follower stands for election after hearing nothing from a leader for
///   between one and two times this value, unless [ElectionTimeout] lengthens it
/// @param trust verifies peers against the masters' certificate authority
/// @param latency reports how slow this node is. It must not block
public record ReplicationSettings(
    String bindHost,
    Addresses addresses,
    Duration electionTimeout,
    NodeKeySelector key,
    PeerTrust trust,
    Supplier<WriteLatency> latency) {
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

  public ReplicationSettings {
    Check.that(electionTimeout.isPositive(), "election time-out %s", electionTimeout);
  }

  /// How long a master waits for another master's response.
  Duration timeout(Clock clock) {
    Duration election = electionTimeout.multipliedBy(2);
    return clock.stretch(election.compareTo(MIN_TIMEOUT) > 0 ? election : MIN_TIMEOUT);
  }
}
