package dev.millrace.analysis.report;

import java.util.Optional;

/// Accumulates the statistics of one channel (a vital sign, an ECG lead or another waveform) for a
/// report: the count, minimum, maximum and mean of its values. It also counts the values that are
/// *missing* from the file, *dropped* as unusable, or *flagged* (kept although out of range). Not
/// thread-safe.
public final class ChannelCounter {
  private final String unit;
  private long count;
  private long missing;
  private long dropped;
  private long flagged;
  private double min = Double.POSITIVE_INFINITY;
  private double max = Double.NEGATIVE_INFINITY;
  private double sum;
  private double kahanCompensation;

  public ChannelCounter(String unit) {
    this.unit = unit;
  }

  /// Adds a finite value.
  public void add(double value) {
    count++;
    if (value <= min || value >= max) {
      min = Math.min(min, value);
      max = Math.max(max, value);
    }
    addToSum(value);
  }

  /// Adds the first `length` values, with the same result as adding them one by one, except that a
  /// minimum or maximum of zero may have the other sign.
  public void addAll(double[] values, int length) {
    double total = sum;
    double lost = kahanCompensation;
    for (int i = 0; i < length; i++) {
      double value = values[i];
      if (value < min || value > max) {
        min = Math.min(min, value);
        max = Math.max(max, value);
      }
      double corrected = value - lost;
      double next = total + corrected;
      lost = (next - total) - corrected;
      total = next;
    }
    count += length;
    sum = total;
    kahanCompensation = lost;
  }

  /// Merges in the counts of another channel.
  public void add(Report.Channel other) {
    count += other.count();
    missing += other.missing();
    dropped += other.dropped();
    flagged += other.flagged();
    min = Math.min(min, other.min().orElse(min));
    max = Math.max(max, other.max().orElse(max));
    addToSum(other.mean().orElse(0.0) * other.count());
  }

  /// Kahan's summation.
  private void addToSum(double value) {
    double corrected = value - kahanCompensation;
    double next = sum + corrected;
    kahanCompensation = (next - sum) - corrected;
    sum = next;
  }

  public void countMissing(long values) {
    missing += values;
  }

  public void countDropped() {
    dropped++;
  }

  public void countFlagged() {
    flagged++;
  }

  public Report.Channel statistics() {
    return new Report.Channel(
        unit, count, missing, dropped, flagged, ifAny(min), ifAny(max), ifAny(sum / count));
  }

  private Optional<Double> ifAny(double value) {
    return count == 0 ? Optional.empty() : Optional.of(value);
  }
}
