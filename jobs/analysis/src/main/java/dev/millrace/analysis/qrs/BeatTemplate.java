package dev.millrace.analysis.qrs;

import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// The typical heartbeat in a section of one ECG lead, against which individual beats are compared
/// to recognize ventricular beats. Width is measured by frequency (`Shape.equivalentHertz`): the
/// lower the frequency, the wider the beat.
///
/// A normal beat starts in the atria, so it follows a small P wave and is usually narrow. A
/// ventricular beat is wide and has no P wave. A bundle branch block (a conduction delay) also
/// widens the beats, but they keep their P waves. Each beat is followed by a broad T wave, which at
/// fast rates can be mistaken for the next beat's P wave.
///
/// @param shape the median shape of the beats
/// @param before the median shape just before the beats, where a P wave would be
/// @param scatter the median difference (`Shape.distance`) between the beats and `shape`
/// @param intervalSeconds the median time between successive beats (the RR interval), or NaN
/// @param hasP whether the beats clearly follow a P wave. This is examined only above 100 beats per
///   minute, and is false for slower beats
/// @param hasSharpP whether that wave is also too narrow to be the T wave of the previous beat
record BeatTemplate(
    Shape shape,
    Shape before,
    double scatter,
    double intervalSeconds,
    boolean hasP,
    boolean hasSharpP) {
  /// Shapes that are further apart than this belong to different kinds of beat.
  static final double MAX_SAME_KIND_DISTANCE = 0.45;

  /// A beat is wide if its [Shape#equivalentHertz] is lower than this.
  static final double WIDE_HERTZ = 7.5;

  /// The interval at 100 beats per minute.
  static final double FAST_SECONDS = 0.6;

  /// A run of beats can be ventricular only if it is faster and wider than the normal beats. These
  /// are the limits for its interval and its `Shape.equivalentHertz`, as fractions of the normal
  /// values.
  private static final double VENTRICULAR_INTERVAL_RATIO = 0.92;

  private static final double VENTRICULAR_FREQUENCY_RATIO = 0.9;

  /// Beats above this frequency are narrow, even if earlier ones were narrower still.
  static final double NARROW_HERTZ = 9;

  /// The interval at 120 beats per minute.
  private static final double VERY_FAST_SECONDS = 0.5;

  /// A beat is very wide if its [Shape#equivalentHertz] is lower than this.
  private static final double VERY_WIDE_HERTZ = 6.5;

  /// The peak of a P wave must be higher than the signal `P_HALF_SECONDS` before and after it.
  /// `MIN_P_SHARE` is the minimum difference, as a fraction of the beat's amplitude.
  private static final double MIN_P_SHARE = 0.02;

  private static final double P_HALF_SECONDS = 0.045;

  /// Above 140 beats per minute, a P wave can't be told from the end of the T wave.
  private static final double FASTEST_WITH_P_SECONDS = 60.0 / 140;

  /// Separates narrow P waves from broad waves. The ratio is the signal's fall at `P_HALF_SECONDS`
  /// from the peak, divided by its fall at half that distance. The top of a broad wave resembles a
  /// parabola, so its ratio is about 4. A P wave has levelled off by the greater distance, so its
  /// ratio is below this limit.
  private static final double MAX_P_FALL_RATIO = 3;

  /// Builds the template of a group of beats.
  ///
  /// @param times the times of the beats; at least one
  static BeatTemplate of(LeadSamples samples, double[] times, double intervalSeconds) {
    List<Shape> shapes = DoubleStream.of(times).mapToObj(time -> Shape.at(samples, time)).toList();
    Shape shape = Shape.median(shapes);
    boolean hasP = intervalSeconds < FAST_SECONDS && hasP(samples, times);
    return new BeatTemplate(
        shape,
        Shape.median(
            DoubleStream.of(times).mapToObj(time -> Shape.ofPWaveRegion(samples, time)).toList()),
        Medians.of(shapes.stream().mapToDouble(shape::distance).toArray()),
        intervalSeconds,
        hasP,
        hasP && hasSharpP(samples, times));
  }

  /// Whether the most prominent wave 110 to 220 ms before the beats is narrow enough to be a P
  /// wave.
  private static boolean hasSharpP(LeadSamples samples, double[] times) {
    // Try the offsets in steps of 10 ms, and take the one at which the wave stands out most.
    double offsetSeconds =
        IntStream.rangeClosed(11, 22)
            .mapToObj(step -> step / 100.0)
            .max(
                Comparator.comparingDouble(
                    seconds -> median(times, time -> prominence(samples, time - seconds))))
            .orElseThrow();
    return median(times, time -> fall(samples, time - offsetSeconds, P_HALF_SECONDS))
        < MAX_P_FALL_RATIO
            * median(times, time -> fall(samples, time - offsetSeconds, P_HALF_SECONDS / 2));
  }

  private static double median(double[] times, DoubleUnaryOperator measure) {
    return Medians.of(DoubleStream.of(times).map(measure).toArray());
  }

  /// Returns how far the signal at `seconds` lies above the mean of its values `distanceSeconds`
  /// earlier and later.
  private static double fall(LeadSamples samples, double seconds, double distanceSeconds) {
    return samples.smoothedAt(seconds)
        - (samples.smoothedAt(seconds - distanceSeconds)
                + samples.smoothedAt(seconds + distanceSeconds))
            / 2;
  }

  /// Looks for a narrow, upright wave 110 to 220 ms before most beats.
  private static boolean hasP(LeadSamples samples, double[] times) {
    // Try the offsets in steps of 10 ms. At each, compare the wave's height with the beat's own
    // amplitude, which is measured within 100 ms of the beat.
    return IntStream.rangeClosed(11, 22)
        .anyMatch(step ->
            Medians.of(
                    DoubleStream.of(times)
                        .map(time ->
                            prominence(samples, time - step / 100.0)
                                / samples.peakToPeak(time - 0.1, time + 0.1))
                        .toArray())
                > MIN_P_SHARE);
  }

  /// Returns how far the signal at `seconds` lies above the higher of its values `P_HALF_SECONDS`
  /// earlier and later. The result is positive only near a peak.
  private static double prominence(LeadSamples samples, double seconds) {
    return samples.smoothedAt(seconds)
        - Math.max(
            samples.smoothedAt(seconds - P_HALF_SECONDS),
            samples.smoothedAt(seconds + P_HALF_SECONDS));
  }

  /// Whether these beats are faster and wider than the normal ones, and have another shape.
  boolean isVentricularComparedTo(BeatTemplate normal) {
    return intervalSeconds < VENTRICULAR_INTERVAL_RATIO * normal.intervalSeconds
        && shape.equivalentHertz() < VENTRICULAR_FREQUENCY_RATIO * normal.shape.equivalentHertz()
        && !resembles(normal);
  }

  boolean resembles(BeatTemplate other) {
    return shape.distance(other.shape) <= MAX_SAME_KIND_DISTANCE;
  }

  /// Whether the beats are alike, which noise and flat lines are not.
  boolean isUniform() {
    return scatter < MAX_SAME_KIND_DISTANCE && shape.size() > 0;
  }

  /// Whether the beats are uniform, faster than 100 per minute (tachycardia), and not narrow.
  boolean mayBeWideTachycardia() {
    return isUniform() && intervalSeconds < FAST_SECONDS && shape.equivalentHertz() < NARROW_HERTZ;
  }

  /// Whether most groups of beats with this shape follow a P wave. Such beats are conducted from
  /// the atria, as in a bundle branch block, and so aren't ventricular. This is always false from
  /// 140 beats per minute on, because P waves can't be recognized then.
  ///
  /// @param groups the templates of all groups of beats in the block of samples being analysed
  boolean isConducted(List<BeatTemplate> groups) {
    List<BeatTemplate> alike = groups.stream().filter(this::resembles).toList();
    return intervalSeconds > FASTEST_WITH_P_SECONDS
        && 2 * alike.stream().filter(BeatTemplate::hasSharpP).count() > alike.size();
  }

  /// Whether the rate and the width alone suggest ventricular tachycardia, without a comparison
  /// with normal beats. Above 120 beats per minute, wide beats are enough. Between 100 and 120, a
  /// normal rhythm with a bundle branch block is common, so the beats must be very wide and have no
  /// P wave.
  boolean isWideTachycardia() {
    return mayBeWideTachycardia()
        && (intervalSeconds < VERY_FAST_SECONDS
            ? shape.equivalentHertz() < WIDE_HERTZ
            : shape.equivalentHertz() < VERY_WIDE_HERTZ && !hasP);
  }
}
