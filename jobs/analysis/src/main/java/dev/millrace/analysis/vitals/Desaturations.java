package dev.millrace.analysis.vitals;

import java.util.Arrays;

/// Counts desaturations: drops in blood oxygen saturation (SpO2) below a baseline that last 10
/// seconds or more. There are two totals, for drops of at least 3 and of at least 4 percentage
/// points. The baseline is the mean of the preceding 120 seconds, rounded to a whole percent. Not
/// thread-safe.
///
/// For example, after two minutes at 96%, 15 seconds at 93% count as one 3-point desaturation. At
/// 92%, they would count in both totals. A dip of only 8 seconds counts in neither.
///
/// If the signal keeps swinging up and down, the dips pull the mean down until none of them would
/// count. From the third consecutive swing, a drop is therefore also measured from the lowest of
/// the last three peaks. After peaks of 97%, 96% and 97%, for example, 10 seconds at 93% count as a
/// 3-point desaturation, whatever the mean. A peak or trough must last 10 seconds, so that a single
/// sample has no effect. See `docs/design/analysis.md`.
final class Desaturations {
  static final long MIN_MICROS = 10_000_000;
  private static final long SECOND_MICROS = 1_000_000;
  private static final int MIN_SECONDS = 10;
  private static final int BASELINE_SECONDS = 120;

  /// The smallest rise or fall that counts as a swing.
  private static final int SWING_POINTS = 4;

  /// The allowance for rounding errors in scaled samples, so that a drop of 2.995 counts as 3.
  private static final double TOLERANCE = 0.01;

  /// The index mask for `ring`, a circular buffer of one value per second whose length is a power
  /// of two.
  private static final int MASK = 127;

  private final double[] ring = new double[MASK + 1];
  private final DesaturationCounter byThree = new DesaturationCounter(3);
  private final DesaturationCounter byFour = new DesaturationCounter(4);

  /// The three most recent consecutive peaks, newest first; 0 where there is none.
  private final double[] peaks = new double[3];

  /// The lowest of `peaks`, rounded. It is 0, and so has no effect, until there are three peaks.
  private double lowestPeak;

  /// The value of `seconds` when the newest peak was recorded.
  private long peakSecond;

  /// Whether the signal is in the falling half of a swing, as opposed to the rising half.
  private boolean falling;

  /// The highest level reached in the current rise, or the lowest in the current fall.
  private double turningLevel;

  // These are the extremes of the last 10 seconds, and when each was last seen.
  private double recentMin;
  private double recentMax;
  private long recentMinSecond;
  private long recentMaxSecond;

  /// The number of one-second samples since the start or the last `restart`.
  private long seconds;

  /// The sum of the last `BASELINE_SECONDS` samples.
  private double sum;

  /// The time that has been added but not yet turned into one-second samples. It is negative if the
  /// samples are ahead, because a partial second is rounded up.
  private long unsampledMicros;

  /// Counts the desaturations of one minimum depth.
  private final class DesaturationCounter {
    private final double depth;

    /// The mean from before the current drop. It is frozen while the drop lasts.
    double baseline;

    /// How long the value has been at least `depth` below the baseline.
    long fallenSeconds;

    long count;

    DesaturationCounter(int points) {
      this.depth = points - TOLERANCE;
    }

    void add(double value, double mean) {
      // A desaturation is counted once, when `fallenSeconds` reaches 10. Normally it grows by one
      // for each low second, and any other second resets it to 0. But if all of the last 10 seconds
      // were at least `depth` below `lowestPeak`, it jumps straight to 10.
      boolean underPeaks = recentMax <= lowestPeak - depth;
      long before = fallenSeconds;
      fallenSeconds =
          underPeaks
              ? Math.max(MIN_SECONDS, before + 1)
              : value <= baseline - depth ? before + 1 : 0;
      count += before < MIN_SECONDS && fallenSeconds >= MIN_SECONDS ? 1 : 0;
      // The baseline follows the mean while there is no drop. It also does so once a drop has
      // lasted over 120 seconds, which makes the lower level the new baseline.
      if (fallenSeconds == 0 || fallenSeconds > BASELINE_SECONDS) {
        baseline = mean;
      }
    }
  }

  /// Adds a value that lasts for `lengthMicros`, which must be no more than a few seconds.
  void add(double value, long lengthMicros) {
    for (unsampledMicros += lengthMicros; unsampledMicros > 0; unsampledMicros -= SECOND_MICROS) {
      addSecond(value);
    }
  }

  private void addSecond(double value) {
    // Slide the window: add the new sample and, once the window is full, subtract the oldest.
    sum +=
        value - (seconds < BASELINE_SECONDS ? 0 : ring[(int) (seconds - BASELINE_SECONDS) & MASK]);
    ring[(int) seconds++ & MASK] = value;
    followExtremes(value);
    if (seconds >= MIN_SECONDS) {
      followSwings();
    }
    double mean = Math.rint(sum / Math.min(seconds, BASELINE_SECONDS));
    byThree.add(value, mean);
    byFour.add(value, mean);
  }

  /// Updates the minimum and maximum of the last 10 seconds. It rescans those seconds only when one
  /// of the two has become too old.
  private void followExtremes(double value) {
    if (seconds > 1 && seconds - Math.min(recentMinSecond, recentMaxSecond) < MIN_SECONDS) {
      widen(value, seconds);
      return;
    }
    recentMin = value;
    recentMax = value;
    for (long second = Math.max(0, seconds - MIN_SECONDS); second < seconds; second++) {
      widen(ring[(int) second & MASK], second + 1);
    }
  }

  /// Extends the range from `recentMin` to `recentMax` to include a sample.
  ///
  /// @param second the sample's number, counted from 1
  private void widen(double value, long second) {
    if (value <= recentMin) {
      recentMin = value;
      recentMinSecond = second;
    }
    if (value >= recentMax) {
      recentMax = value;
      recentMaxSecond = second;
    }
  }

  /// Tracks the rises and falls of at least `SWING_POINTS`, and records the peak at which each rise
  /// turns into a fall. A level counts only if it was held for 10 seconds, so a rise is measured by
  /// `recentMin` and a fall by `recentMax`.
  private void followSwings() {
    // Peaks count as consecutive only if they are at most 120 seconds apart.
    if (peaks[0] > 0 && seconds - peakSecond > BASELINE_SECONDS) {
      forgetPeaks();
    }
    // The direction changes once all of the last 10 seconds are at least 4 points back from the
    // turning level. For example, a rise to 97 ends after 10 seconds at 93 or less, and 97 is then
    // recorded as a peak.
    if ((falling ? recentMin - turningLevel : turningLevel - recentMax)
        >= SWING_POINTS - TOLERANCE) {
      if (!falling) {
        System.arraycopy(peaks, 0, peaks, 1, peaks.length - 1);
        peaks[0] = turningLevel;
        peakSecond = seconds;
        lowestPeak = Math.rint(Math.min(peaks[0], Math.min(peaks[1], peaks[2])));
      }
      falling = !falling;
    }
    turningLevel = falling ? Math.min(turningLevel, recentMax) : Math.max(turningLevel, recentMin);
  }

  private void forgetPeaks() {
    Arrays.fill(peaks, 0);
    lowestPeak = 0;
  }

  /// Forgets the baseline, as after a gap.
  void restart() {
    forgetPeaks();
    falling = false;
    turningLevel = 0;
    seconds = 0;
    sum = 0;
    byThree.baseline = 0;
    byFour.baseline = 0;
  }

  /// Returns the number of desaturations of 3 or of 4 points.
  long count(int points) {
    return (points == 3 ? byThree : byFour).count;
  }
}
