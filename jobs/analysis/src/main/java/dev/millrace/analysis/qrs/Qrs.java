package dev.millrace.analysis.qrs;

/// A heartbeat as it was measured, before it is compared with the rhythm around it.
///
/// @param seconds the time of its largest deflection after sample 0, finer than a sample
/// @param lead the index of the lead from which it was taken
/// @param intervalSeconds since the beat before, measured within one lead where possible; NaN if
///   that beat is not known
/// @param deviation how far it is from the usual shape; above 1 it has another shape
/// @param atrialLikeness the correlation of the place of its P wave with that of the beats nearby;
///   NaN without a signal
/// @param noisy whether even the best lead is too poor to trust it
/// @param inWideTachycardia whether it is one of so many fast, wide beats that they are the local
///   rhythm
public record Qrs(
    double seconds,
    int lead,
    double intervalSeconds,
    double deviation,
    double atrialLikeness,
    boolean noisy,
    Pacing pacing,
    boolean inWideTachycardia) {
  /// What a beat shows of a pacemaker.
  public enum Pacing {
    NONE,
    /// The beat is as wide as a paced beat. So is a beat with a bundle branch block.
    WIDE,
    /// A spike comes before it.
    SPIKE
  }

  /// A beat of which only the timing is known.
  public static Qrs timed(double seconds, double intervalSeconds) {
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
