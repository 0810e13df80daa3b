package dev.millrace.analysis.table;

import dev.millrace.analysis.ecg.IntervalAnalysis;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.Observation;
import dev.millrace.analysis.vitals.Timeline;
import java.io.IOException;

/// Passes a table's column of RR intervals (the times between heartbeats) to `IntervalAnalysis`.
/// Not thread-safe.
final class IntervalTable implements Algorithm {
  private final int field;
  private final double unitMillis;
  private final Timeline timeline;
  private final IntervalAnalysis analysis;

  IntervalTable(Layout layout, int field, Timeline timeline, Output output, Findings findings)
      throws IOException {
    Field intervals = layout.fields().all().get(field);
    this.field = field;
    this.unitMillis = intervals.use() == Field.Use.SECOND_INTERVALS ? 1000 : 1;
    this.timeline = timeline;
    this.analysis =
        new IntervalAnalysis(
            intervals.column().name(),
            timeline::formatSeconds,
            layout.template(),
            output,
            findings);
  }

  @Override
  public void add(Observation observation) throws IOException {
    Cells cells = observation.cells();
    for (int i = 0; i < cells.size(); i++) {
      // A table with a fixed rate has 0 or an empty cell between beats.
      if (cells.field(i) == field && cells.value(i) != 0 && cells.state(i) != Cells.State.MISSING) {
        analysis.add(timeline.seconds(observation.micros()), cells.value(i) * unitMillis);
      }
    }
  }

  @Override
  public void finish() throws IOException {
    analysis.finish();
  }
}
