package dev.millrace.cluster.member;

import dev.millrace.base.Clock;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Builds the warnings about wrong clocks that `millrace health` shows. The last argument of a
/// [Problem] is true if it is only a reminder, which doesn't make the cluster unhealthy.
public final class ClockProblems {
  /// The smallest clock discrepancy that is considered serious. Switching a machine off overnight
  /// causes a smaller one.
  private static final long NOTABLE_MILLIS = Duration.ofDays(1).toMillis();

  private ClockProblems() {}

  /// Reports the clocks that differ from those of most nodes, which may include the leader's.
  ///
  /// @param ahead how far each live node's clock was ahead of the leader's at its last response
  static List<Problem> of(Map<Member, Duration> ahead, long leaderMillis) {
    // Clocks that show an impossibly early date, as after a dead battery, can't form the majority.
    Duration majorityOffset =
        majorityOffset(
            ahead.values().stream()
                .filter(it -> leaderMillis + it.toMillis() >= Clock.FIRST_PLAUSIBLE_MILLIS)
                .toList());
    List<Problem> problems = new ArrayList<>();
    ahead.forEach((member, offset) -> {
      if (!agree(offset, majorityOffset)) {
        problems.add(
            new Problem(
                "the clock of %s differs from those of the other nodes by %s s"
                    .formatted(
                        NodeProblems.describe(member),
                        offset.minus(majorityOffset).abs().toSeconds()),
                "correct that clock, preferably with NTP, and check its battery; the node keeps working in the meantime",
                false));
      }
    });
    return problems;
  }

  /// Reports a clock jump that Millrace hasn't accepted yet, and any future dates left by an
  /// earlier jump. After a jump, `clock` gives a range for the true time: locks and expiry use the
  /// earliest, and new files the latest.
  ///
  /// @param peakMillis the latest date that the catalog has ever given to a change
  public static List<Problem> ofClockJumps(Clock clock, long peakMillis) {
    long latest = clock.latestMillis();
    long now = clock.currentMillis();
    long earliest = clock.earliestMillis();
    List<Problem> problems = new ArrayList<>();
    if (latest - now > Clock.TOLERANCE.toMillis()) {
      problems.add(
          new Problem(
              "the clock was set back: it shows %s, and new files are dated %s"
                  .formatted(toWholeSeconds(now), toWholeSeconds(latest)),
              "if the clock is wrong, correct it and check its battery; if it is right, file dates will match it within a day",
              latest - now < NOTABLE_MILLIS));
    }
    if (now - earliest > NOTABLE_MILLIS) {
      problems.add(
          new Problem(
              "the clock has jumped ahead, or the machine was off: it shows %s, but locks and expiry still use %s"
                  .formatted(toWholeSeconds(now), toWholeSeconds(earliest)),
              "if the clock is wrong, correct it now: Millrace accepts the new time after at most a day",
              true));
    }
    if (peakMillis - latest > Clock.TOLERANCE.toMillis()) {
      problems.add(
          new Problem(
              "some changes are dated as late as %s, because a clock was ahead"
                  .formatted(toWholeSeconds(peakMillis)),
              "those versions keep their dates, and new ones get the right date",
              true));
    }
    return problems;
  }

  private static Instant toWholeSeconds(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }

  /// Returns the clock offset that most nodes agree with. Ties go to the offset closest to the
  /// leader's clock.
  private static Duration majorityOffset(Collection<Duration> all) {
    return all.stream()
        .max(
            Comparator.comparingLong(
                    (Duration one) -> all.stream().filter(other -> agree(one, other)).count())
                .thenComparing(Duration::abs, Comparator.reverseOrder()))
        .orElse(Duration.ZERO);
  }

  private static boolean agree(Duration one, Duration other) {
    return one.minus(other).abs().compareTo(Clock.TOLERANCE) <= 0;
  }
}
