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
  private static final int REACH = 5;

  private final DerivedSign sign;
  private final double[] rates = new double[2 * REACH + 1];
  private double lastInterval = Double.NaN;
  private long nextSecond = Long.MIN_VALUE;

  /// The number of seconds since the last gap.
  private long count;

  HeartRate(Template template, DoubleFunction<String> clock) {
    Column rules =
        template
            .listed("HR")
            .or(() -> template.listed("PULSE"))
            .filter(Column::hasLimits)
            .or(() -> BuiltIn.named(template.setting().template()).flatMap(it -> it.listed("HR")))
            .orElseThrow();
    this.sign =
        new DerivedSign(rules.as("Heart rate", rules.unit(), limit -> limit), template, clock);
  }

  void add(Beat beat) throws IOException {
    double interval = beat.rhythm() == Beat.Kind.NOISY ? Double.NaN : beat.intervalSeconds();
    if (interval > 0) {
      double rate = Math.rint(lastInterval > 0 ? 120 / (lastInterval + interval) : 60 / interval);
      nextSecond =
          count > 0
              ? nextSecond
              : Math.max(nextSecond, (long) Math.ceil(beat.seconds() - interval));
      for (; nextSecond < beat.seconds(); nextSecond++) {
        rates[(int) (count++ % rates.length)] = rate;
        if (count >= rates.length) {
          pass(nextSecond - (count == rates.length ? 2 * REACH : REACH), nextSecond - REACH + 1);
        }
      }
    } else {
      endStretch();
    }
    lastInterval = interval;
  }

  private void endStretch() throws IOException {
    if (count > REACH) {
      pass(nextSecond - (count < rates.length ? count : REACH), nextSecond);
    }
    count = 0;
  }

  private void pass(long fromSecond, long toSecond) throws IOException {
    double median = Medians.of(rates, 0, (int) Math.min(count, rates.length));
    for (long second = fromSecond; second < toSecond; second++) {
      sign.add((double) second, median);
    }
  }

  Report.Sign finish(double seconds) throws IOException {
    endStretch();
    return sign.finish(seconds);
  }
}
