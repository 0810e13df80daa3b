package dev.millrace.wire.member;

import dev.millrace.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/// What only a node itself can notice.
///
/// @param unreachable the open members to which it gets no connection
/// @param slowDisks by their paths, how long a call takes or has waited
public record Symptoms(Set<NodeId> unreachable, Map<String, Duration> slowDisks) {
  public static final Symptoms NONE = new Symptoms(Set.of(), Map.of());

  public Symptoms {
    unreachable = Set.copyOf(unreachable);
    slowDisks = Map.copyOf(slowDisks);
  }
}
