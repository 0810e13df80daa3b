package dev.millrace.analysis.table;

import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.table.Reading.Cell;
import dev.millrace.analysis.table.Reading.State;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Moment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Writes `cleaned.csv`, and passes all values of one person and time to an algorithm. Not
/// thread-safe.
final class KeptRows implements ExternalSort.Sink {
  private static final int MOST_ROWS_AT_A_TIME = 256;

  private final Layout layout;
  private final List<Column> columns;
  private final TimeReader clock;
  private final Trace trace;
  private final Findings findings;
  private final Algorithm algorithm;
  private final CsvWriter cleaned;
  private final List<Integer> written;
  private final List<List<Integer>> companions;
  private final List<Reading> moment = new ArrayList<>();
  private long damaged;

  KeptRows(
      Layout layout,
      TimeReader clock,
      Trace trace,
      Output output,
      Findings findings,
      Algorithm algorithm)
      throws IOException {
    this.layout = layout;
    this.columns = layout.fields().all();
    this.clock = clock;
    this.trace = trace;
    this.findings = findings;
    this.algorithm = algorithm;
    this.written = layout.fieldOfColumn().stream().filter(field -> field >= 0).toList();
    this.companions =
        columns.stream()
            .map(column -> column.noSignalWith().stream().map(layout.fields()::find).toList())
            .toList();
    Header header = layout.header();
    List<String> names = new ArrayList<>(List.of(clock.hasCalendar() ? "Time" : "Time [s]"));
    header.person().forEach(column -> names.add(header.name(column)));
    header.key().forEach(column -> names.add(header.name(column)));
    if (header.channel() >= 0) {
      names.addAll(List.of("channel", "value", "unit"));
    }
    written.forEach(field -> names.add(BuiltIn.heading(columns.get(field))));
    this.cleaned = output.csv("cleaned.csv", names.toArray(String[]::new));
  }

  /// The kept rows that have a text in place of a number.
  long damaged() {
    return damaged;
  }

  @Override
  public void add(Reading row) throws IOException {
    if (!moment.isEmpty()) {
      Reading first = moment.getFirst();
      boolean same = first.micros() == row.micros() && first.person().equals(row.person());
      if (!same || layout.lead() >= 0 || moment.size() == MOST_ROWS_AT_A_TIME) {
        flush();
      }
    }
    moment.add(row);
  }

  void flush() throws IOException {
    if (moment.isEmpty()) {
      return;
    }
    List<Moment.Value> values = new ArrayList<>();
    String time = clock.write(moment.getFirst().micros());
    for (Reading row : moment) {
      int first = values.size();
      boolean text = false;
      for (Cell cell : row.cells()) {
        values.add(value(row, cell));
        text |= cell.state() == State.NOT_A_NUMBER;
      }
      damaged += text ? 1 : 0;
      findings.kept(1);
      write(time, row, values.subList(first, values.size()));
    }
    algorithm.add(new Moment(moment.getFirst().person(), moment.getFirst().micros(), values));
    moment.clear();
  }

  private Moment.Value value(Reading row, Cell cell) throws IOException {
    Column column = columns.get(cell.field());
    State state = cell.state();
    if (cell.kept()
        && !column.noSignalWith().isEmpty()
        && column.noSignal().contains(cell.value())) {
      if (anyWithoutSignal(companions.get(cell.field()))) {
        state = State.NO_SIGNAL;
      } else {
        trace.tally(
            column.name() + ": kept, but may mean a loose sensor", row.line(), cell.written());
      }
    }
    String reason =
        switch (state) {
          case VALUE, TEXT, MISSING -> "";
          case FLAGGED -> "flagged, outside the range";
          case NO_SIGNAL -> "dropped, no signal";
          case IMPOSSIBLE -> "dropped, outside the range";
          case NOT_A_NUMBER -> "dropped, not a number";
        };
    if (!reason.isEmpty()) {
      trace.value(row.line(), column.name(), reason, cell.written());
    }
    return switch (state) {
      case VALUE, TEXT ->
          new Moment.Value(cell.field(), Moment.Status.KEPT, cell.value(), cell.text());
      case FLAGGED -> new Moment.Value(cell.field(), Moment.Status.FLAGGED, cell.value(), "");
      case MISSING -> new Moment.Value(cell.field(), Moment.Status.MISSING, Double.NaN, "");
      case NO_SIGNAL, IMPOSSIBLE, NOT_A_NUMBER ->
          new Moment.Value(cell.field(), Moment.Status.DROPPED, Double.NaN, "");
    };
  }

  private boolean anyWithoutSignal(List<Integer> fields) {
    return moment.stream()
        .flatMap(row -> row.cells().stream())
        .anyMatch(cell -> cell.state() == State.NO_SIGNAL && fields.contains(cell.field()));
  }

  /// The values of a row are in the order of its columns, after that of a row's own channel.
  private void write(String time, Reading row, List<Moment.Value> values) throws IOException {
    cleaned.text(time);
    row.labels().forEach(cleaned::text);
    int next = 0;
    if (layout.header().channel() >= 0) {
      boolean measured = !values.isEmpty() && !written.contains(values.getFirst().field());
      if (measured) {
        write(values.getFirst());
        cleaned.text(columns.get(values.get(next++).field()).unit().orElse(""));
      } else {
        cleaned.text("").text("");
      }
    }
    for (int field : written) {
      if (next < values.size() && values.get(next).field() == field) {
        write(values.get(next++));
      } else {
        cleaned.text("");
      }
    }
    cleaned.endRow();
  }

  private void write(Moment.Value value) {
    if (value.text().isEmpty()) {
      cleaned.number(value.number());
    } else {
      cleaned.text(value.text());
    }
  }
}
