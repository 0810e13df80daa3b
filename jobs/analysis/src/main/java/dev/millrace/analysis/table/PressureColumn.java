package dev.millrace.analysis.table;

import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.ArterialWave;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.Observation;
import dev.millrace.analysis.vitals.Timeline;
import java.io.IOException;

/// Passes a table column that holds an arterial blood pressure waveform to `ArterialWave` for
/// analysis. Not thread-safe.
record PressureColumn(int field, Timeline timeline, ArterialWave wave) implements Algorithm {
  static boolean isArterialPressure(Field field) {
    Column column = field.column();
    return column.numeric()
        && ArterialWave.isArterialPressure(column.name(), column.unit().orElse(""));
  }

  @Override
  public void add(Observation observation) throws IOException {
    wave.add(
        timeline.seconds(observation.micros()),
        observation.cells().find(field).map(Cells.Cell::number).orElse(Double.NaN));
  }

  @Override
  public void finish() throws IOException {
    wave.finish();
  }
}
