package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import dev.millrace.model.cluster.NodeResources;
import java.util.List;
import java.util.Optional;

/// The CPU, memory, disk and network use of the machines.
public final class ResourceOperations {
  /// Selects how much history to return.
  ///
  /// @param historySeconds absent for the current values only
  public record ResourceQuery(Optional<Long> historySeconds) {
    public static final ResourceQuery CURRENT = new ResourceQuery(Optional.empty());
  }

  public record ResourceList(List<NodeResources> nodes) {}

  public static final Operation<ResourceQuery, ResourceList> LIST_RESOURCES =
      Operation.of(
          "list-resources",
          "GET /resources",
          Permission.ADMINISTRATOR,
          ResourceQuery.class,
          ResourceList.class,
          "Lists each machine's CPU, memory, disk and network use, with up to an hour of history");

  /// What every account may know about a machine's load. It doesn't reveal whose work is running.
  ///
  /// @param resources with a generic name in place of the machine's own
  /// @param slots how many tasks the machine can run at once; 0 if it is not an available worker,
  ///   and absent while the cluster has no leader to ask
  public record MachineLoad(NodeResources resources, Optional<Integer> slots) {}

  /// The load of all machines.
  ///
  /// @param architectures the workers' CPU architectures as container images name them, in
  ///   alphabetical order; empty if none is known
  public record LoadList(List<MachineLoad> machines, List<String> architectures) {}

  public static final Operation<ResourceQuery, LoadList> LIST_LOAD =
      Operation.of(
          "list-load",
          "GET /load",
          Permission.SIGNED_IN,
          ResourceQuery.class,
          LoadList.class,
          "Lists each machine's task slots and resource use, without its name or its jobs");

  private ResourceOperations() {}
}
