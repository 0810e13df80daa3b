package dev.millrace.model.cluster;

import java.util.List;
import java.util.Optional;

/// The recent resource use of one node's machine.
///
/// @param node the node's full id
/// @param current absent if the node has only just started, or doesn't respond
/// @param history oldest first
/// @param error why the node could not be asked
public record NodeResources(
    String node,
    String machine,
    Optional<ResourceSample> current,
    List<ResourceSample> history,
    Optional<String> error) {
  public NodeResources {
    history = List.copyOf(history);
  }
}
