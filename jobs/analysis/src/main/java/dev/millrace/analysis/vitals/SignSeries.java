package dev.millrace.analysis.vitals;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.report.ChannelCounter;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The course of one sign of one person. Not thread-safe.
///
/// Its first 256 cells give its usual interval, and say whether it is sparse: measured less often
/// than the table has rows. An empty cell is a missing value only when the sign is not sparse, and
/// the cells around it are more than one and a half intervals apart.
final class SignSeries {
  private static final int LOOK_AHEAD = 256;
  private static final int GAP_INTERVALS = 3;
  private static final long NONE = Long.MIN_VALUE;

  private final SignTables tables;
  private final String person;
  private final Column column;

  private final ChannelCounter counter;
  private final Windows windows;
  private final Burden burden;
  private final Trend trend = new Trend();
  private final List<Sample> ahead = new ArrayList<>();
  private final long firstMicros;
  private @Nullable ChartWriter chart;
  private boolean lacksChart = true;
  private long drawnMicros = NONE;
  private boolean measured;
  private boolean sparse;
  private long intervalMicros;
  private long lastMoment;
  private long lastCellMicros = NONE;
  private long lastValueMicros = NONE;
  private long absentMicros = NONE;
  private long gaps;
  private long gapMicros;

  /// A cell that is not empty. Its value is NaN when it is missing or was dropped.
  private record Sample(long micros, double value, long emptyBefore) {}

  /// @param firstMicros the time of the person's first row
  SignSeries(SignTables tables, String person, Column column, long firstMicros) {
    this.tables = tables;
    this.person = person;
    this.column = column;
    this.firstMicros = firstMicros;

    this.counter = new ChannelCounter(column.unit().orElse(""));
    this.windows = new Windows(tables, person, column);
    this.burden = new Burden(tables, person, column);
  }

  ChannelCounter counter() {
    return counter;
  }

  /// Whether [#drawOn] has not been called.
  boolean lacksChart() {
    return lacksChart;
  }

  void drawOn(@Nullable ChartWriter writer) {
    chart = writer;
    lacksChart = false;
  }

  /// Adds a cell.
  ///
  /// @param moment counts the person's times from 1, so that those without a cell are known. Always
  ///   0 in a table that has no empty cells
  /// @param value NaN when it is missing or was dropped
  void add(long moment, long micros, double value) throws IOException {
    long emptyBefore = Math.max(0, moment - lastMoment - 1);
    lastMoment = moment;
    if (measured) {
      take(micros, value, emptyBefore);
    } else {
      ahead.add(new Sample(micros, value, emptyBefore));
      if (ahead.size() == LOOK_AHEAD) {
        measure();
      }
    }
  }

  private void measure() throws IOException {
    measured = true;
    long[] steps =
        IntStream.range(1, ahead.size())
            .mapToLong(i -> ahead.get(i).micros() - ahead.get(i - 1).micros())
            .filter(step -> step > 0)
            .sorted()
            .toArray();
    intervalMicros = steps.length == 0 ? 0 : steps[(steps.length - 1) / 2];
    long adjacent = ahead.stream().skip(1).filter(sample -> sample.emptyBefore() == 0).count();
    sparse = !ahead.isEmpty() && (adjacent == 0 || adjacent * 2 < ahead.size() - 1);
    for (Sample sample : ahead) {
      take(sample.micros(), sample.value(), sample.emptyBefore());
    }
    ahead.clear();
  }

  private void take(long micros, double value, long emptyBefore) throws IOException {
    if (micros < lastCellMicros) {
      endStretch(lastCellMicros);
    }
    if (lastCellMicros == NONE
        ? micros - firstMicros > intervalMicros / 2
        : micros - lastCellMicros > intervalMicros * 3 / 2) {
      countEmpty(emptyBefore);
    }
    lastCellMicros = micros;
    if (Double.isNaN(value)) {
      absentMicros = absentMicros == NONE ? micros : absentMicros;
      return;
    }
    endGap(micros);
    lastValueMicros = micros;
    windows.add(micros, value);
    burden.add(micros, value);
    trend.add(tables.timeline().seconds(micros), value);
    draw(micros, value);
  }

  /// A chart can't go back, so it has the values of repeated times at the step.
  private void draw(long micros, double value) throws IOException {
    if (chart != null) {
      drawnMicros = Math.max(drawnMicros, micros);
      chart.add(tables.timeline().seconds(drawnMicros), value);
    }
  }

  /// Ends the series, or its part before the clock is set back.
  private void endStretch(long lastMicros) throws IOException {
    if (absentMicros != NONE) {
      endGap(lastMicros + intervalMicros);
    }
    windows.flush();
    burden.interrupt(lastValueMicros + intervalMicros);
    lastValueMicros = NONE;
  }

  private void countEmpty(long cells) {
    if (cells > 0 && !sparse) {
      counter.missing(cells);
      if (absentMicros == NONE) {
        absentMicros = lastCellMicros == NONE ? firstMicros : lastCellMicros + intervalMicros;
      }
    }
  }

  /// A gap lasts from the time when a value was due until the next value.
  private void endGap(long toMicros) throws IOException {
    boolean absent = absentMicros != NONE;
    long due = lastValueMicros == NONE ? toMicros : lastValueMicros + intervalMicros;
    long from = absent ? Math.min(absentMicros, due) : due;
    long distance = toMicros - (lastValueMicros == NONE ? from : lastValueMicros);
    absentMicros = NONE;
    boolean gap =
        tables.gapSeconds().isPresent()
            ? distance > tables.gapSeconds().get() * 1e6
            : absent || distance > GAP_INTERVALS * intervalMicros;
    if (!gap) {
      return;
    }
    from = from >= toMicros && !absent ? lastValueMicros : from;
    if (from >= toMicros) {
      return;
    }
    gaps++;
    gapMicros += toMicros - from;
    burden.interrupt(from);
    tables
        .row(tables.gaps(), person, column, from)
        .text(tables.timeline().text().apply(toMicros))
        .number((toMicros - from) / 1e6)
        .endRow();
    draw(from, Double.NaN);
  }

  /// Ends the series.
  ///
  /// @param lastMicros the time of the person's last row
  Report.Sign finish(long moments, long lastMicros) throws IOException {
    if (!measured) {
      measure();
    }
    if (lastCellMicros == NONE || lastMicros - lastCellMicros >= intervalMicros) {
      countEmpty(moments - lastMoment);
    }
    endStretch(lastMicros);
    if (chart != null) {
      chart.finish();
    }
    return new Report.Sign(
        counter.channel(),
        gaps,
        gapMicros / 1e6,
        burden.below().episodes() + burden.above().episodes(),
        burden.below().values(),
        burden.above().values(),
        trend.perHour(),
        burden.figures(intervalMicros));
  }

  /// The usual interval, after [#finish]. 0 without two times.
  long intervalMicros() {
    return intervalMicros;
  }
}
