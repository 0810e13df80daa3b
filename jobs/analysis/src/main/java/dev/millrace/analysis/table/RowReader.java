package dev.millrace.analysis.table;

import dev.millrace.analysis.table.Reading.Cell;
import dev.millrace.analysis.table.Reading.State;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks each row of a table against the template. Not thread-safe.
final class RowReader {
  private static final int MOST_CHARS = 20_000;
  private static final int MOST_SPELLINGS = 4096;

  private final Layout layout;
  private final Header header;
  private final Fields fields;
  private final TimeReader clock;
  private final Trace trace;
  private final MissingCodes missing;
  private final char mark;
  private final Map<List<String>, Integer> channels = new HashMap<>();

  RowReader(Layout layout, Template template, TimeReader clock, Trace trace) {
    this.layout = layout;
    this.header = layout.header();
    this.fields = layout.fields();
    this.clock = clock;
    this.trace = trace;
    this.missing = new MissingCodes(template);
    this.mark = Layout.mark(layout.decimal());
  }

  /// Names the rows whose times follow each other.
  static String series(Header header, List<String> cells) {
    if (header.channel() < 0 && header.key().isEmpty() && header.person().size() == 1) {
      return cells.get(header.person().getFirst());
    }
    StringBuilder name = new StringBuilder(header.channel() < 0 ? "" : cells.get(header.channel()));
    header.person().forEach(column -> name.append('\n').append(cells.get(column)));
    header.key().forEach(column -> name.append('\n').append(cells.get(column)));
    return name.toString();
  }

  /// The reading, or null when the row was rejected.
  @Nullable Reading read(Rows.Line row) throws IOException {
    List<String> texts = row.cells();
    if (row.text().length() > MOST_CHARS) {
      return reject(row, "more than 20,000 characters");
    }
    if (!layout.evidence().fits(row)) {
      return reject(
          row,
          texts.size() < header.headings().size()
              ? "fewer cells than the header"
              : "more cells than the header");
    }
    List<String> labels = new ArrayList<>();
    header.person().forEach(column -> labels.add(texts.get(column)));
    String person = labels.size() == 1 ? labels.getFirst() : String.join(" / ", labels);
    if (!labels.isEmpty() && Collections.frequency(labels, "") == labels.size()) {
      return reject(row, "no person");
    }
    long micros = clock.read(header.timeOf(texts), series(header, texts), row.number());
    if (micros == TimeReader.NONE) {
      return reject(row, texts.get(header.time()).isEmpty() ? "no time" : "not a valid time");
    }
    header.key().forEach(column -> labels.add(texts.get(column)));
    List<Cell> cells = new ArrayList<>(texts.size());
    if (header.channel() >= 0) {
      int field = channel(texts);
      if (field < 0) {
        return reject(row, "no channel, or another unit than in its first row");
      }
      labels.add(fields.get(field).name());
      cells.add(cell(field, texts.get(header.value())));
    }
    for (int i = 0; i < header.headings().size(); i++) {
      int field = layout.fieldOfColumn().get(i);
      if (field >= 0 && !texts.get(i).isEmpty()) {
        cells.add(cell(field, texts.get(i)));
      }
    }
    for (Cell cell : cells) {
      Column column = fields.get(cell.field());
      if (cell.state() == State.IMPOSSIBLE
          && column.outside().equals(Optional.of(Column.Outside.REJECT))) {
        return reject(row, column.name() + " is outside its range");
      }
    }
    if (row.text().indexOf('\uFFFD') >= 0) {
      trace.value(
          row.number(),
          "text",
          "bytes of another encoding were replaced: set dialect.encoding",
          row.text());
    }
    return new Reading(person, micros, labels, row.number(), cells);
  }

  private @Nullable Reading reject(Rows.Line row, String reason) throws IOException {
    trace.reject(row.number(), reason, row.text());
    return null;
  }

  /// The field of a row that is one measurement, or -1.
  private int channel(List<String> texts) {
    List<String> spelling =
        List.of(texts.get(header.channel()), header.unit() < 0 ? "" : texts.get(header.unit()));
    if (channels.size() > MOST_SPELLINGS) {
      channels.clear();
    }
    return channels.computeIfAbsent(
        spelling,
        _ -> {
          Column rules =
              fields.rules(
                  Heading.of(spelling.get(0)).withUnit(spelling.get(1)), Column.Type.NUMBER);
          if (Column.fold(rules.name()).isEmpty()) {
            return -1;
          }
          int known = fields.find(rules.name());
          if (known < 0) {
            return fields.add(rules);
          }
          Optional<String> unit = fields.get(known).unit();
          boolean same =
              spelling.get(1).isEmpty()
                  || unit.isEmpty()
                  || unit.map(Column::fold).equals(rules.unit().map(Column::fold));
          return same && !layout.fieldOfColumn().contains(known) ? known : -1;
        });
  }

  private Cell cell(int field, String text) {
    Column column = fields.get(field);
    double value = column.numeric() ? Numbers.parse(text, mark) : Double.NaN;
    if (text.isEmpty()
        || ((column.numeric() || column.news2().isPresent()) && missing.has(text, value))) {
      return new Cell(field, State.MISSING, Double.NaN, "");
    }
    if (Double.isNaN(value)) {
      return new Cell(field, column.numeric() ? State.NOT_A_NUMBER : State.TEXT, value, text);
    }
    State state = State.VALUE;
    if (column.noSignalWith().isEmpty() && column.noSignal().contains(value)) {
      state = State.NO_SIGNAL;
    } else if (!column.inRange(value)) {
      state =
          column.outside().equals(Optional.of(Column.Outside.FLAG))
              ? State.FLAGGED
              : State.IMPOSSIBLE;
    }
    return new Cell(field, state, value, "");
  }
}
