package dev.millrace.catalog.raft;

import dev.millrace.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Distinguishes new masters that are still becoming voters from those that are overdue.
/// Thread-safe.
final class JoiningMasters {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

  /// `millrace setup` starts a node once to join, and again as a service.
  private static final int STARTS_OF_A_JOIN = 2;

  private record Start(NodeId node, int generation) {}

  private final Map<Start, Long> sinceNanos = new ConcurrentHashMap<>();

  /// Whether a master that isn't a voter yet is still within [#JOIN_TIMEOUT] of the first call for
  /// this generation (start) of its node.
  boolean isJoining(NodeId node, int generation, long nowNanos) {
    return generation <= STARTS_OF_A_JOIN
        && nowNanos - sinceNanos.computeIfAbsent(new Start(node, generation), _ -> nowNanos)
            < JOIN_TIMEOUT.toNanos();
  }
}
