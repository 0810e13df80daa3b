package dev.millrace.analysis.vitals;

import dev.millrace.analysis.template.Column;
import java.io.IOException;
import java.util.Optional;

/// Follows one sign beyond one of its limits. It writes each run of such values, and sums their
/// time and area. Not thread-safe.
final class Episodes {
  private static final double MINUTE_MICROS = 60e6;

  private final SignTables tables;
  private final String person;
  private final Column column;

  /// -1 for the lower limit, and 1 for the upper.
  private final int side;

  /// NaN when the sign has none.
  private final double limit;

  private long episodes;
  private long allValues;
  private long allMicros;
  private double allArea;

  private long count;
  private long fromMicros;
  private long toMicros;
  private long heldMicros;
  private double area;
  private double extreme;

  private Episodes(SignTables tables, String person, Column column, int side) {
    this.tables = tables;
    this.person = person;
    this.column = column;
    this.side = side;
    this.limit = (side < 0 ? column.low() : column.high()).orElse(Double.NaN);
  }

  static Episodes below(SignTables tables, String person, Column column) {
    return new Episodes(tables, person, column, -1);
  }

  static Episodes above(SignTables tables, String person, Column column) {
    return new Episodes(tables, person, column, 1);
  }

  /// Adds a value that holds for `lengthMicros`.
  void add(long micros, double value, long lengthMicros) throws IOException {
    double excess = side * (value - limit);
    if (!(excess > 0)) {
      end();
      return;
    }
    if (count++ == 0) {
      fromMicros = micros;
      extreme = value;
    }
    toMicros = micros;
    heldMicros += lengthMicros;
    area += excess * (lengthMicros / MINUTE_MICROS);
    extreme = side < 0 ? Math.min(extreme, value) : Math.max(extreme, value);
  }

  /// Ends the current run, if there is one.
  void end() throws IOException {
    if (count == 0) {
      return;
    }
    if (heldMicros / 1e6 >= tables.leastEpisodeSeconds()) {
      episodes++;
      tables
          .row(tables.episodes(), person, column, fromMicros)
          .text(tables.timeline().text().apply(toMicros))
          .text(side < 0 ? "low" : "high")
          .number(count)
          .number(extreme)
          .number(heldMicros / 1e6)
          .number(SignTables.rounded(area))
          .endRow();
    }
    allValues += count;
    allMicros += heldMicros;
    allArea += area;
    count = 0;
    heldMicros = 0;
    area = 0;
  }

  long episodes() {
    return episodes;
  }

  long values() {
    return allValues;
  }

  Optional<Double> minutes() {
    return figure(allMicros / MINUTE_MICROS);
  }

  Optional<Double> area() {
    return figure(allArea);
  }

  private Optional<Double> figure(double value) {
    return Double.isNaN(limit) ? Optional.empty() : Optional.of(SignTables.rounded(value));
  }
}
