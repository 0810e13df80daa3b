package dev.millrace.model.task;

import java.util.List;
import java.util.stream.Stream;

/// The resources that one attempt has reserved, or waits for.
///
/// Claims are granted in the order of their arrival. A claim passes an earlier one only if it can't
/// delay it: the earlier one must still fit beside all that have passed it. So small commands use
/// what is left over, and a large one never starves.
///
/// @param arrival larger for a later claim

public record ResourceClaim(long arrival, Resources demand, boolean granted) {
  public ResourceClaim withGranted(boolean other) {
    return new ResourceClaim(arrival, demand, other);
  }

  /// Whether this claim may be granted beside the other claims of its machine.
  public boolean grantable(List<ResourceClaim> others, Resources capacity) {
    return fitsBeside(others.stream().filter(ResourceClaim::granted), capacity)
        && others.stream()
            .filter(other -> !other.granted && other.arrival < arrival)
            .allMatch(earlier -> fitsBeside(earlier.withThoseThatPassed(others), capacity));
  }

  private Stream<ResourceClaim> withThoseThatPassed(List<ResourceClaim> all) {
    return Stream.concat(
        Stream.of(this), all.stream().filter(other -> other.granted && other.arrival > arrival));
  }

  private boolean fitsBeside(Stream<ResourceClaim> others, Resources capacity) {
    return capacity.holdsAll(
        Stream.concat(Stream.of(this), others).map(ResourceClaim::demand).toList());
  }
}
