package dev.millrace.balancer.admission;

import dev.millrace.base.MillraceException;
import dev.millrace.model.TaskLimits;
import dev.millrace.model.task.Resources;
import dev.millrace.model.task.WorkerOffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Rejects a job whose command needs more memory or cores than any worker has, since it would wait
/// forever. External ("foreign") workers, which connect through a gateway, are not counted. Pure.
final class CapacityRule {
  private CapacityRule() {}

  /// Returns a refusal if there are workers, and none of them is large enough.
  static Optional<MillraceException> refusal(TaskLimits limits, List<WorkerOffer> offers) {
    Resources demand = Resources.of(limits);
    List<Resources> capacities =
        offers.stream().filter(offer -> !offer.foreign()).map(WorkerOffer::capacity).toList();
    if (capacities.stream().anyMatch(capacity -> capacity.holds(demand))) {
      return Optional.empty();
    }
    return capacities.stream()
        .max(Comparator.comparingLong(Resources::memoryBytes))
        .map(largest -> tooLarge(demand, largest));
  }

  private static MillraceException tooLarge(Resources demand, Resources largest) {
    String resource = demand.memoryBytes() > largest.memoryBytes() ? "memory" : "cores";
    return MillraceException.invalid(
        "command: each task needs %s, but the largest worker has %s for commands: lower --%s, start a larger worker, or raise the setting compute.%s"
            .formatted(demand.describe(), largest.describe(), resource, resource));
  }
}
