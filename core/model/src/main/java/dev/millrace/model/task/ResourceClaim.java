package dev.millrace.model.task;

import java.util.List;
import java.util.stream.Stream;

/// The memory and cores that one task attempt has reserved on its machine, or is waiting for.
///
/// Claims are granted in order of arrival. A claim may overtake an earlier one only if that can't
/// delay it: the earlier claim must still fit alongside all claims that have overtaken it. Small
/// commands can therefore use leftover resources, and a large command never starves. For example,
/// on a machine with 10 GiB of which 6 GiB are in use, a claim for 8 GiB must wait. A later claim
/// for 2 GiB may overtake it, but one for 3 GiB may not.
///
/// @param arrival higher for later claims
public record ResourceClaim(long arrival, Resources demand, boolean granted) {
  public ResourceClaim withGranted(boolean other) {
    return new ResourceClaim(arrival, demand, other);
  }

  /// Whether this claim may be granted beside the other claims of its machine. It must fit beside
  /// the granted claims. It must also fit beside each earlier claim that is still waiting, together
  /// with the claims that have already overtaken that one.
  public boolean grantable(List<ResourceClaim> others, Resources capacity) {
    return fitsBeside(others.stream().filter(ResourceClaim::granted), capacity)
        && others.stream()
            .filter(other -> !other.granted && other.arrival < arrival)
            .allMatch(earlier -> fitsBeside(earlier.withOvertakingClaims(others), capacity));
  }

  /// Returns this waiting claim, and the later claims that were granted ahead of it.
  private Stream<ResourceClaim> withOvertakingClaims(List<ResourceClaim> all) {
    return Stream.concat(
        Stream.of(this), all.stream().filter(other -> other.granted && other.arrival > arrival));
  }

  private boolean fitsBeside(Stream<ResourceClaim> others, Resources capacity) {
    return capacity.holdsAll(
        Stream.concat(Stream.of(this), others).map(ResourceClaim::demand).toList());
  }
}
