package dev.millrace.cluster.member;

import dev.millrace.base.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time on which a majority of a cluster's clocks agree, within [Clock#TOLERANCE]. It keeps one
/// wrong clock from changing the cluster's time. Pure.
///
/// For example, voters on three machines report 10:00:00, 10:00:01 and 15:00:00. The first two form
/// a majority, so the earlier of their readings, 10:00:00, is the confirmed result. Those two keep
/// using their own clocks, and the third uses the result instead. Without a majority, the reading
/// closest to the expected time wins, but is not confirmed.
///
/// @param millis the agreed time, as of the moment when this node's monotonic clock showed
///   `atNanos`
/// @param confirmed whether a majority agreed, and that majority spans at least two machines
public record ClockVote(long millis, long atNanos, boolean confirmed) {
  /// One voter's clock reading.
  record Reading(String host, long millis) {}

  /// Finds the time on which a majority agrees. If there is no majority, the clock that has jumped
  /// least wins.
  ///
  /// @param voters the number of voters, including those that didn't respond
  /// @param expectedMillis supplies the time that the clocks would show if none had jumped
  /// @return empty if there are no readings, or if all of them are implausibly early
  static Optional<ClockVote> of(
      List<Reading> readings, int voters, long nowNanos, LongSupplier expectedMillis) {
    List<Reading> sorted =
        readings.stream()
            .filter(it -> it.millis() >= Clock.FIRST_PLAUSIBLE_MILLIS)
            .sorted(Comparator.comparingLong(Reading::millis).reversed())
            .toList();
    // Try each reading, latest first, as the earliest of a group. The group consists of the
    // readings that are at most the tolerance ahead of it.
    for (Reading slowest : sorted) {
      List<String> hosts =
          sorted.stream()
              .filter(it -> it.millis() >= slowest.millis() && agree(it.millis(), slowest.millis()))
              .map(Reading::host)
              .toList();
      if (2 * hosts.size() > voters) {
        return Optional.of(new ClockVote(slowest.millis(), nowNanos, Set.copyOf(hosts).size() > 1));
      }
    }
    return sorted.stream()
        .min(Comparator.comparingLong(it -> Math.abs(it.millis() - expectedMillis.getAsLong())))
        .map(it -> new ClockVote(it.millis(), nowNanos, false));
  }

  public long millisAt(long nowNanos) {
    return millis + TimeUnit.NANOSECONDS.toMillis(nowNanos - atNanos);
  }

  /// Returns the machine's own time if it agrees with the vote, and the voted time otherwise.
  public long correctedMillis(long machineMillis, long nowNanos) {
    return agree(machineMillis, millisAt(nowNanos)) ? machineMillis : millisAt(nowNanos);
  }

  private static boolean agree(long oneMillis, long otherMillis) {
    return Math.abs(oneMillis - otherMillis) <= Clock.TOLERANCE.toMillis();
  }
}
