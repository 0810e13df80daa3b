package dev.millrace.analysis.vitals;

import java.util.Arrays;

/// Counts SpO2 desaturations of at least 3 and at least 4 points that last 10 seconds or more. The
/// baseline is the mean of the preceding 120 seconds, rounded to a whole percent. Not thread-safe.
///
/// For example, after two minutes at 96%, 15 seconds at 93% count as one 3-point desaturation. At
/// 92%, they would count in both totals. A dip of only 8 seconds counts in neither.
///
/// Repeated deep swings would pull the mean down until none of them counted. From the third
/// consecutive swing, the baseline is therefore at least the lowest of the last three peaks. A peak
/// or trough must also last 10 seconds, so that a single sample has no effect. See
/// `docs/design/analysis.md`.
final class Desaturations {
  static final long MIN_MICROS = 10_000_000;
  private static final long SECOND_MICROS = 1_000_000;
  private static final int MIN_SECONDS = 10;
  private static final int BASELINE_SECONDS = 120;
  private static final int SWING_POINTS = 4;

  /// Samples that were scaled from whole numbers may differ from them by up to this.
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
    double baseline;
    long fallenSeconds;
    long count;

    DesaturationCounter(int points) {
      this.depth = points - TOLERANCE;
    }

    void add(double value, double mean) {
      // `fallenSeconds` is how long the value has been at least `depth` below the baseline, and a
      // desaturation is counted when it reaches 10. If all of the last 10 seconds were that far
      // below the lowest of the three recent peaks, it jumps straight to 10.
      boolean underPeaks = recentMax <= lowestPeak - depth;
      long before = fallenSeconds;
      fallenSeconds =
          underPeaks
              ? Math.max(MIN_SECONDS, before + 1)
              : value <= baseline - depth ? before + 1 : 0;
      count += before < MIN_SECONDS && fallenSeconds >= MIN_SECONDS ? 1 : 0;
      // After a long desaturation, its level becomes the new baseline.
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
