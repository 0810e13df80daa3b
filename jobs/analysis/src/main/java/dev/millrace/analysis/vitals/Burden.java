package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import java.io.IOException;
import java.util.Optional;

/// The episodes, desaturations and observed time of one sign. A value holds until the next one, and
/// before a gap for one usual interval. Not thread-safe.
final class Burden {
  private final Column column;
  private final Episodes below;
  private final Episodes above;
  private final boolean saturation;
  private final Desaturations byThree = new Desaturations(3);
  private final Desaturations byFour = new Desaturations(4);
  private long observedMicros;
  private long heldSinceMicros;
  private double held = Double.NaN;

  Burden(SignTables tables, String person, Column column) {
    this.column = column;
    this.below = Episodes.below(tables, person, column);
    this.above = Episodes.above(tables, person, column);
    this.saturation = column.news2().equals(Optional.of(Column.Parameter.SPO2));
  }

  void add(long micros, double value) throws IOException {
    holdUntil(micros);
    heldSinceMicros = micros;
    held = value;
  }

  /// Says that a gap begins, or that the series ends.
  void interrupt(long micros) throws IOException {
    holdUntil(micros);
    held = Double.NaN;
    below.end();
    above.end();
    byThree.restart();
    byFour.restart();
  }

  private void holdUntil(long micros) throws IOException {
    if (Double.isNaN(held)) {
      return;
    }
    long length = micros - heldSinceMicros;
    observedMicros += length;
    below.add(heldSinceMicros, held, length);
    above.add(heldSinceMicros, held, length);
    if (saturation) {
      byThree.add(held, length);
      byFour.add(held, length);
    }
  }

  Episodes below() {
    return below;
  }

  Episodes above() {
    return above;
  }

  /// Absent when no time was observed, as with a single value.
  Optional<Report.Burden> figures(long intervalMicros) {
    if (observedMicros == 0) {
      return Optional.empty();
    }
    Optional<Double> hours =
        Optional.of(observedMicros / 3600e6)
            .filter(_ -> saturation && intervalMicros <= Desaturations.LEAST_MICROS);
    return Optional.of(
        new Report.Burden(
            observedMicros / 1e6,
            column.low(),
            below.minutes(),
            below.area(),
            column.high(),
            above.minutes(),
            above.area(),
            hours.map(time -> SignTables.rounded(byThree.count() / time)),
            hours.map(time -> SignTables.rounded(byFour.count() / time))));
  }
}
