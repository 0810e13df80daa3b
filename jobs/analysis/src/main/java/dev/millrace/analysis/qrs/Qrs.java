package dev.millrace.analysis.qrs;

/// A heartbeat as measured, before it is compared with the surrounding rhythm.
///
/// @param seconds the time of the beat's largest deflection, measured from sample 0 with sub-sample
///   precision
/// @param lead the index of the lead in which it was detected
/// @param intervalSeconds the time since the previous beat, measured within one lead where
///   possible; NaN if that beat is unknown
/// @param deviation how far the beat's shape is from the usual one; above 1, it counts as a
///   different shape
/// @param atrialLikeness the correlation of the beat's P wave region with that of nearby beats; NaN
///   without a signal
/// @param noisy whether even the best lead is too poor for the beat to be trusted
/// @param inWideTachycardia whether the beat is one of so many fast, wide beats that they form the
///   local rhythm
public record Qrs(
    double seconds,
    int lead,
    double intervalSeconds,
    double deviation,
    double atrialLikeness,
    boolean noisy,
    Pacing pacing,
    boolean inWideTachycardia) {
  /// The evidence of a pacemaker in a beat.
  public enum Pacing {
    NONE,
    /// The beat is as wide as a paced beat. So is a beat with a bundle branch block.
    WIDE,
    /// A pacing spike precedes the beat.
    SPIKE
  }

  /// A beat of which only the timing is known.
  public static Qrs withTimingOnly(double seconds, double intervalSeconds) {
    return new Qrs(seconds, 0, intervalSeconds, 0, Double.NaN, false, Pacing.NONE, false);
  }

  /// Returns this beat as the first one after a stretch without a signal.
  public Qrs withoutInterval() {
    return new Qrs(
        seconds, lead, Double.NaN, deviation, atrialLikeness, noisy, pacing, inWideTachycardia);
  }

  public boolean hasOtherShape() {
    return deviation > 1;
  }
}
