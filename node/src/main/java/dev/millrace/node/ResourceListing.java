package dev.millrace.node;

import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.ResourceOperations;
import dev.millrace.model.cluster.NodeResources;
import dev.millrace.records.Handlers;
import java.util.List;
import java.util.function.LongFunction;

/// Connects [ResourceOperations] to the samplers.
final class ResourceListing {
  private ResourceListing() {}

  /// @param nodes takes the seconds of history
  static void addTo(Handlers handlers, LongFunction<List<NodeResources>> nodes) {
    handlers.add(
        ResourceOperations.LIST_RESOURCES,
        (_, query) -> {
          long seconds = query.historySeconds().orElse(0L);
          if (seconds < 0) {
            throw MillraceException.invalid(
                "historySeconds: must not be negative: use 3600 for the last hour");
          }
          return new ResourceOperations.ResourceList(nodes.apply(seconds));
        });
  }
}
