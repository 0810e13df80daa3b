package dev.millrace.analysis.clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// The sampling rate of an evenly sampled table, estimated from its timestamps. The timestamps may
/// be rounded, so that several samples share one, or may record when each row arrived. A *step* is
/// the interval between two consecutive distinct timestamps.
///
/// For example, a 250 Hz signal is exported with times rounded to 10 ms, so each timestamp is
/// shared by two or three rows. Counting timestamps would give 100 Hz. But rows with the same
/// timestamp have different values, so each row counts as a sample: `perSecond` is 250, and
/// `stepMicros` is 10,000. A single step of 50 ms is a gap, and is left out of the estimate.
///
/// @param perSecond the sampling rate, or 0 if the table has fewer than two distinct timestamps. If
///   the rows are only numbered samples, this is the stated rate rather than an estimate
/// @param stepMicros the median step
/// @param shared the fraction of timestamps that are shared by rows with different values, or 0 if
///   there are fewer than three such timestamps
/// @param jitterMicros 0 for a steady clock. If rows were timestamped on arrival, this is the
///   longest step that does not count as a gap
public record SampleClock(double perSecond, long stepMicros, double shared, long jitterMicros) {
  public static final SampleClock NONE = new SampleClock(0, 0, 0, 0);

  /// If the timestamps have at least this many rows each on average, even equal rows aren't taken
  /// for duplicates. They are treated as a packet of samples from a flat signal.
  private static final int PACKET_ROWS = 8;

  /// The maximum number of samples by which a steady clock may deviate from its mean rate.
  private static final double MAX_DRIFT = 2;

  /// Only a step that is shorter than this can be a delivery delay.
  private static final long LONGEST_DELAY_MICROS = 2_000_000;

  /// The number of long steps that are needed to regard them as recurring delays instead of gaps.
  private static final int MIN_DELAYS = 5;

  /// One of the first rows of a series.
  ///
  /// @param cells the cells that are compared to recognize a duplicate row
  public record Sample(long micros, List<String> cells) {}

  /// Timestamps are considered rounded if more than one in this many is shared by rows with
  /// different values.
  private static final int ROUNDED_IF_ONE_IN = 50;

  /// Consecutive rows that share a timestamp.
  private record Stamp(long micros, List<List<String>> rows) {}

  /// The interval from one timestamp to the next, and the number of samples in that interval.
  private record Step(long micros, int samplesIn) {}

  /// Estimates the sampling rate of a series from its first rows. The rows are sorted first if more
  /// than a quarter of them go back in time.
  ///
  /// Normally the clock is *steady*, and the rate is the mean over the regular steps, which are
  /// those shorter than 1.9 times the median step. Longer steps are gaps.
  ///
  /// If the rows come in bursts, or drift from that rate by more than `MAX_DRIFT` samples, they are
  /// assumed to have been timestamped on arrival. A long step may then be a delivery delay instead
  /// of a gap. The *typical delay* is taken to be the fifth longest step under two seconds. Steps
  /// of up to three times that length (`jitterMicros`) count toward the rate.
  ///
  /// For example, a device delivers a burst of rows every 200 ms, with 1 ms between the rows of a
  /// burst. The regular steps alone would suggest 1,000 Hz, which is far too high. The typical
  /// delay is about 200 ms, so the pauses between bursts count too, and only a step of more than
  /// about 600 ms is a gap.
  public static SampleClock of(List<Sample> rowsInFileOrder) {
    long backwardSteps =
        IntStream.range(1, rowsInFileOrder.size())
            .filter(i -> rowsInFileOrder.get(i).micros() < rowsInFileOrder.get(i - 1).micros())
            .count();
    List<Sample> series =
        backwardSteps * 4 > rowsInFileOrder.size()
            ? rowsInFileOrder.stream().sorted(Comparator.comparingLong(Sample::micros)).toList()
            : rowsInFileOrder;
    List<Stamp> stamps = new ArrayList<>();
    for (Sample row : series) {
      if (stamps.isEmpty() || stamps.getLast().micros() != row.micros()) {
        stamps.add(new Stamp(row.micros(), new ArrayList<>()));
      }
      stamps.getLast().rows().add(row.cells());
    }
    long[] steps =
        IntStream.range(1, stamps.size())
            .mapToLong(i -> stamps.get(i).micros() - stamps.get(i - 1).micros())
            .filter(step -> step > 0)
            .sorted()
            .toArray();
    if (steps.length == 0) {
      return NONE;
    }
    long median = steps[steps.length / 2];
    long differing = stamps.stream().filter(SampleClock::hasDifferingRows).count();
    // If the timestamps are rounded, every row counts as a sample. Otherwise, rows that share a
    // timestamp are duplicates, and count as one. Packets of equal rows (see `PACKET_ROWS`) are
    // treated like rounded timestamps.
    boolean rounded =
        differing * ROUNDED_IF_ONE_IN > stamps.size()
            || (series.size() >= PACKET_ROWS * stamps.size() && median < LONGEST_DELAY_MICROS);
    double shared = differing < 3 ? 0 : (double) differing / stamps.size();
    // With rounded timestamps, the first timestamp may have only some of its samples, because the
    // recording started partway through its interval. Skip that timestamp.
    List<Step> all =
        IntStream.range(rounded && steps.length > 1 ? 1 : 0, stamps.size() - 1)
            .mapToObj(i ->
                new Step(
                    stamps.get(i + 1).micros() - stamps.get(i).micros(),
                    rounded ? stamps.get(i).rows().size() : 1))
            .filter(step -> step.micros() > 0)
            .toList();
    List<Step> regularSteps = all.stream().filter(step -> step.micros() < 1.9 * median).toList();
    List<Step> stepsIncludingDelays =
        all.stream().filter(step -> step.micros() < LONGEST_DELAY_MICROS).toList();
    // Rows come in bursts if there are several long steps, and counting them more than halves the
    // rate.
    boolean bursts =
        stepsIncludingDelays.size() - regularSteps.size() >= MIN_DELAYS
            && rate(stepsIncludingDelays) * 2 < rate(regularSteps);
    // The clock is steady unless there are bursts or drift. A table whose steps are mostly two
    // seconds or more is always steady, so that a few close rows aren't mistaken for bursts.
    if (median >= LONGEST_DELAY_MICROS
        || stepsIncludingDelays.size() < MIN_DELAYS
        || !(bursts || drift(regularSteps) > MAX_DRIFT)) {
      return new SampleClock(rateSnappedToInteger(regularSteps, rounded), median, shared, 0);
    }
    long jitter =
        3
            * stepsIncludingDelays.stream()
                .mapToLong(Step::micros)
                .sorted()
                .toArray()[stepsIncludingDelays.size() - MIN_DELAYS];
    // With bursts, count only whole bursts, by trimming the short steps at both ends of the list. A
    // short step is under half the typical delay (`jitter / 6`). With or without bursts, the first
    // remaining step is dropped too.
    List<Step> counted =
        all.stream()
            .filter(step -> step.micros() <= jitter)
            .dropWhile(step -> bursts && step.micros() * 6 < jitter)
            .skip(1)
            .toList()
            .reversed()
            .stream()
            .dropWhile(step -> bursts && step.micros() * 6 < jitter)
            .toList();
    return new SampleClock(rateSnappedToInteger(counted, true), median, shared, jitter);
  }

  /// Returns the mean number of samples per second over these steps.
  private static double rate(List<Step> steps) {
    return steps.stream().mapToLong(Step::samplesIn).sum()
        * 1e6
        / Math.max(1, steps.stream().mapToLong(Step::micros).sum());
  }

  /// Returns the sampling rate over these steps, rounded to a whole number if the timestamps are
  /// too coarse to distinguish it from one. For example, 249.9 becomes 250 if the steps' total
  /// length is uncertain by more than 0.04%. The rate is never changed by 0.2% or more.
  ///
  /// @param rounded whether the timestamps are inexact, because they were rounded or record when
  ///   the rows arrived
  private static double rateSnappedToInteger(List<Step> steps, boolean rounded) {
    double rate = rate(steps);
    var lengths = steps.stream().mapToLong(Step::micros).summaryStatistics();
    // The total length is uncertain by the spread of the steps' lengths, plus one and a half
    // sampling intervals if the timestamps are rounded.
    double uncertaintyMicros =
        Math.max(1, (double) lengths.getMax() - (double) lengths.getMin())
            + (rounded ? 1.5e6 / rate : 0);
    return Math.abs(rate - Math.rint(rate))
            < Math.min(0.002, uncertaintyMicros / (double) lengths.getSum()) * rate
        ? Math.rint(rate)
        : rate;
  }

  /// Returns this clock with its rate corrected using all rows of the table, since [#of] sees only
  /// the first rows. The rate changes only if all of these hold:
  ///
  /// - `shared` is 0.
  /// - The current rate predicts the wrong number of rows for `micros`. An error of one sample,
  ///   plus the samples that fit in `jitterMicros`, is tolerated.
  /// - The correction is less than 1%.
  ///
  /// @param steps the number of intervals between consecutive rows that are not gaps
  /// @param micros the total length of those intervals
  public SampleClock refined(long steps, long micros) {
    double rate = (double) steps * 1e6 / (double) micros;
    boolean differs = Math.abs((double) steps - samplesIn(micros)) > 1 + samplesIn(jitterMicros);
    return shared == 0 && differs && Math.abs(rate / perSecond - 1) < 0.01
        ? new SampleClock(rate, stepMicros, shared, jitterMicros)
        : this;
  }

  /// Returns the peak-to-peak deviation of the rows from their mean rate, in samples.
  private static double drift(List<Step> steps) {
    double rate = rate(steps);
    // How many more samples have been seen so far than the mean rate predicts.
    double ahead = 0;
    double least = 0;
    double most = 0;
    for (Step step : steps) {
      ahead += step.samplesIn() - step.micros() * rate / 1e6;
      least = Math.min(least, ahead);
      most = Math.max(most, ahead);
    }
    return most - least;
  }

  public boolean steady() {
    return jitterMicros == 0;
  }

  /// Whether the rows that share a timestamp disagree in any column, ignoring empty cells.
  private static boolean hasDifferingRows(Stamp stamp) {
    return stamp.rows().size() > 1
        && IntStream.range(0, stamp.rows().getFirst().size())
            .anyMatch(column -> countDistinctValues(stamp, column) > 1);
  }

  private static long countDistinctValues(Stamp stamp, int column) {
    return stamp.rows().stream()
        .map(row -> row.get(column))
        .filter(cell -> !cell.isEmpty())
        .distinct()
        .count();
  }

  /// Returns the number of samples in a duration.
  public double samplesIn(long micros) {
    return (double) micros * perSecond / 1e6;
  }

  /// Whether samples are missing between two timestamps that are `micros` apart. A step is a gap if
  /// it is longer than the jitter, longer than 1.5 times the last regular step, and longer than 1.5
  /// sampling intervals.
  ///
  /// There is one exception. An export with a fixed number of significant digits rounds more
  /// coarsely as the time grows: with four digits, the step changes from 1 ms to 10 ms at 10
  /// seconds. A longer step is therefore not a gap if its length is a power of ten, and the earlier
  /// timestamp has rows for at least about half of the samples expected in that step.
  ///
  /// @param lastRegularStepMicros the last step that was not a gap
  /// @param rows the number of rows with the earlier timestamp
  public boolean isGap(long micros, long lastRegularStepMicros, long rows) {
    // The last line is the exception. The pattern `10+` matches 10, 100, 1000 and so on.
    return micros > jitterMicros
        && samplesIn(micros) > 1.5 * Math.max(1, samplesIn(lastRegularStepMicros))
        && !(samplesIn(micros) <= 2 * rows + 1 && Long.toString(micros).matches("10+"));
  }
}
