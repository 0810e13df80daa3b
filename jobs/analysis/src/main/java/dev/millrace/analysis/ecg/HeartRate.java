package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.DerivedSign;
import java.io.IOException;
import java.util.function.DoubleFunction;

/// Turns beats into the heart rate that a monitor would show each second. Not thread-safe.
///
/// Averaging two successive intervals cancels out an early beat and the pause that follows it. A
/// median over 11 seconds then removes the effects of breathing and of falsely detected beats,
/// without shifting the start or end of a run of fast beats.
final class HeartRate {
  private static final int MEDIAN_RADIUS_SECONDS = 5;

  /// Receives the rate of each second, and checks it against limits like any other vital sign.
  private final DerivedSign vitalSign;

  /// A ring buffer that holds the rate of each of the last 11 seconds.
  private final double[] rates = new double[2 * MEDIAN_RADIUS_SECONDS + 1];

  private double lastInterval = Double.NaN;

  /// The next second of the recording that has no rate in `rates` yet.
  private long nextSecond = Long.MIN_VALUE;

  /// The number of seconds for which a rate has been computed since the last gap. A gap is a noisy
  /// beat, or a beat whose RR interval is unknown.
  private long secondsSinceGap;

  HeartRate(Template template, DoubleFunction<String> timeFormatter) {
    // Use the limits that the analysis template sets for the heart rate or pulse. If it sets none,
    // use those of the built-in template for the same setting, such as a ward.
    Column rules =
        template
            .findByNameOrAlias("HR")
            .or(() -> template.findByNameOrAlias("PULSE"))
            .filter(Column::hasLimits)
            .or(() ->
                BuiltIn.findByName(template.setting().template())
                    .flatMap(it -> it.findByNameOrAlias("HR")))
            .orElseThrow();
    this.vitalSign =
        new DerivedSign(
            rules.withNameAndUnit("Heart rate", rules.unit(), limit -> limit),
            template,
            timeFormatter);
  }

  /// Adds a beat, and emits the rate for each second whose median window is now complete. The first
  /// complete window after a gap also supplies the rate for the five seconds before its centre.
  void add(Beat beat) throws IOException {
    double interval = beat.rhythm() == Beat.Kind.NOISY ? Double.NaN : beat.intervalSeconds();
    if (interval > 0) {
      double rate = Math.rint(lastInterval > 0 ? 120 / (lastInterval + interval) : 60 / interval);
      // This rate applies to each whole second within the interval. After a gap, skip ahead to the
      // start of the interval.
      nextSecond =
          secondsSinceGap > 0
              ? nextSecond
              : Math.max(nextSecond, (long) Math.ceil(beat.seconds() - interval));
      for (; nextSecond < beat.seconds(); nextSecond++) {
        rates[(int) (secondsSinceGap++ % rates.length)] = rate;
        // For example, the first full window covers seconds 0 to 10, and its median is emitted for
        // seconds 0 to 5. The next window covers 1 to 11, and gives only second 6.
        if (secondsSinceGap >= rates.length) {
          emitMedian(
              nextSecond
                  - (secondsSinceGap == rates.length
                      ? 2 * MEDIAN_RADIUS_SECONDS
                      : MEDIAN_RADIUS_SECONDS),
              nextSecond - MEDIAN_RADIUS_SECONDS + 1);
        }
      }
    } else {
      flushBeforeGap();
    }
    lastInterval = interval;
  }

  /// Emits the last seconds before a gap, whose median windows will never be complete. If five
  /// seconds or fewer have passed since the previous gap, they are dropped.
  private void flushBeforeGap() throws IOException {
    if (secondsSinceGap > MEDIAN_RADIUS_SECONDS) {
      emitMedian(
          nextSecond - (secondsSinceGap < rates.length ? secondsSinceGap : MEDIAN_RADIUS_SECONDS),
          nextSecond);
    }
    secondsSinceGap = 0;
  }

  private void emitMedian(long fromSecond, long toSecond) throws IOException {
    double median = Medians.of(rates, 0, (int) Math.min(secondsSinceGap, rates.length));
    for (long second = fromSecond; second < toSecond; second++) {
      vitalSign.add((double) second, median);
    }
  }

  Report.Sign finish(double seconds) throws IOException {
    flushBeforeGap();
    return vitalSign.finish(seconds);
  }
}
