package dev.millrace.analysis.vitals;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes `grid.csv`, which resamples the vital signs to a regular time step (one minute by
/// default). Each row has the mean of every sign in one step, and steps without values are omitted.
/// Not thread-safe.
final class Grid {
  private static final int DEFAULT_STEP_SECONDS = 60;

  private final int[] vitalSignFields;
  private final Timeline timeline;
  private final long stepMicros;
  private final CsvWriter csv;
  private final double[] sums;
  private final long[] counts;
  private String person = "";
  private long stepStartMicros;
  private boolean stepHasValues;

  /// @param vitalSignFields the indexes in `columns` of the vital signs to write
  Grid(
      List<Column> columns,
      int[] vitalSignFields,
      Template template,
      Timeline timeline,
      Output output)
      throws IOException {
    this.vitalSignFields = vitalSignFields;
    this.timeline = timeline;
    this.stepMicros =
        template.algorithm().flatMap(Template.Algorithm::gridSeconds).orElse(DEFAULT_STEP_SECONDS)
            * 1_000_000L;
    this.sums = new double[columns.size()];
    this.counts = new long[columns.size()];
    Stream<String> names =
        IntStream.of(vitalSignFields).mapToObj(columns::get).map(BuiltIn::heading);
    this.csv =
        output.csv(
            "grid.csv", Stream.concat(Stream.of("person", "time"), names).toArray(String[]::new));
  }

  /// Adds a value. Call [#flush] before adding values of a different person.
  void add(Observation observation, int field, double value) throws IOException {
    if (!stepHasValues
        || observation.micros() < stepStartMicros
        || observation.micros() >= stepStartMicros + stepMicros) {
      flush();
      person = observation.person();
      stepStartMicros = observation.micros() - Math.floorMod(observation.micros(), stepMicros);
      stepHasValues = true;
    }
    sums[field] += value;
    counts[field]++;
  }

  /// Returns the first row from `from` on that is not in the current step.
  int endOfStep(EvenRows rows, int from) {
    return stepHasValues ? rows.countBefore(stepStartMicros + stepMicros) : from;
  }

  /// Adds values of the current step.
  void addAll(int field, ColumnSlice slice) {
    double sum = sums[field];
    for (int i = 0; i < slice.count; i++) {
      sum += slice.values[i];
    }
    sums[field] = sum;
    counts[field] += slice.count;
  }

  void flush() throws IOException {
    if (!stepHasValues) {
      return;
    }
    csv.text(person).text(timeline.text().apply(stepStartMicros));
    for (int field : vitalSignFields) {
      csv.number(SignTables.rounded(sums[field] / counts[field]));
      sums[field] = 0;
      counts[field] = 0;
    }
    csv.endRow();
    stepHasValues = false;
  }
}
