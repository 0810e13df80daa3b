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

  static final List<Operation<?, ?>> ALL = List.of(LIST_RESOURCES);

  private ResourceOperations() {}
}
