package dev.millrace.node;

import static java.util.stream.Collectors.toMap;

import dev.millrace.base.MillraceException;
import dev.millrace.client.Admin;
import dev.millrace.client.operation.ResourceOperations;
import dev.millrace.client.operation.ResourceOperations.MachineLoad;
import dev.millrace.client.operation.ResourceOperations.ResourceQuery;
import dev.millrace.model.NodeId;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.NodeResources;
import dev.millrace.model.cluster.NodeStatus;
import dev.millrace.model.cluster.Role;
import dev.millrace.records.Handlers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Connects [ResourceOperations] to the samplers.
final class ResourceListing {
  private ResourceListing() {}

  /// @param nodes takes the seconds of history
  static void addTo(
      Handlers handlers, Supplier<Admin> admin, LongFunction<List<NodeResources>> nodes) {
    handlers.add(
        ResourceOperations.LIST_RESOURCES,
        (_, query) -> new ResourceOperations.ResourceList(nodes.apply(seconds(query))));
    handlers.add(
        ResourceOperations.LIST_LOAD,
        (_, query) -> load(nodes.apply(seconds(query)), slots(admin.get())));
  }

  private static long seconds(ResourceQuery query) {
    long seconds = query.historySeconds().orElse(0L);
    if (seconds < 0) {
      throw MillraceException.invalid(
          "historySeconds: must not be negative: use 3600 for the last hour");
    }
    return seconds;
  }

  /// Only administrators may learn the names of machines, so these are the names from job pages.
  private static ResourceOperations.LoadList load(
      List<NodeResources> nodes, Map<NodeId, Integer> slots) {
    return new ResourceOperations.LoadList(
        nodes.stream()
            .map(it -> {
              NodeId id = NodeId.parse(it.node());
              String name = nodes.size() == 1 ? "The machine" : "Machine " + id.brief();
              return new MachineLoad(
                  new NodeResources(it.node(), name, it.current(), it.history(), it.error()),
                  Optional.ofNullable(slots.get(id)));
            })
            .toList());
  }

  private static Map<NodeId, Integer> slots(Admin admin) {
    try {
      return admin
          .cluster()
          .status()
          .map(it ->
              it.nodes().stream()
                  .collect(toMap(node -> node.member().id(), ResourceListing::availableSlots)))
          .orElseGet(() -> admin.nodes().stream().collect(toMap(NodeInfo::id, NodeInfo::slots)));
    } catch (MillraceException _) {
      return Map.of(); // Only the leader knows the slots, but the nodes still report their load.
    }
  }

  private static int availableSlots(NodeStatus node) {
    boolean works =
        node.member().roles().contains(Role.WORKER) && node.member().liveness() != Liveness.LOST;
    return works ? node.usage().slots() : 0;
  }
}
