package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.TimeWriter;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.layout.Header;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.tables.CsvWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Formats the rows of `cleaned.csv`, the normalized copy of an analysed table. Thread-safe.
///
/// A *field* is one measured quantity, such as heart rate, and is identified by an index. A *wide*
/// input table has one column per field. Any other table has one row per measurement, as in
/// `08:00,heart rate,72,bpm`. The kind of measurement in such a row is called its *item*.
final class CleanedTable {
  private static final int MAX_NUMBER_BYTES = 12;

  private final Header header;
  private final Fields fields;
  private final TimeWriter timeWriter;

  /// The number of fields that come from *ordinary* columns, which hold the same quantity in every
  /// row. These fields have the lowest indexes, and the fields of items follow.
  private final int columnFields;

  CleanedTable(Layout layout, TimeWriter timeWriter) {
    this.header = layout.header();
    this.fields = layout.fields();
    this.timeWriter = timeWriter;
    this.columnFields = fields.ofColumns().values().stream().mapToInt(List::size).sum();
  }

  /// Writes the column headings: the time, the labels, the item (unless the table is wide), and the
  /// ordinary columns. A row's *labels* are its person and its key cells, which are any further
  /// cells that are needed to tell two measurements apart.
  void writeHeader(OutputStream out) throws IOException {
    CsvWriter csv = new CsvWriter(out).text(timeWriter.hasCalendar() ? "Time" : "Time [s]");
    Stream.concat(header.person().stream(), header.key().stream())
        .map(header.names()::get)
        .forEach(csv::text);
    if (!header.isWide()) {
      csv.text("channel").text("value").text("unit");
    }
    IntStream.range(0, columnFields)
        .mapToObj(fields::column)
        .map(BuiltIn::heading)
        .forEach(csv::text);
    csv.endRow();
  }

  /// Formats rows as CSV. An element of `rows` is usually a single row. If its `following()` is
  /// set, it stands instead for a block of evenly spaced rows that come after that row. Only the
  /// block is then written, because the row itself was already passed as a separate element.
  ///
  /// @param count the total number of rows, which is used only to size the buffer
  byte[] format(List<Reading> rows, int count) throws IOException {
    var bytes = new ByteArrayOutputStream(48 * count);
    var csv = new CsvWriter(bytes);
    TimeWriter times = timeWriter.copy();
    for (Reading row : rows) {
      EvenRows following = row.following();
      if (following == null) {
        write(csv.text(times.write(row.micros())), row);
      } else {
        writeBlock(row.labels(), following, times, bytes);
      }
    }
    return bytes.toByteArray();
  }

  /// Writes a block of evenly spaced rows. For speed, it builds their text directly in an array.
  private void writeBlock(List<String> labels, EvenRows rows, TimeWriter times, OutputStream out)
      throws IOException {
    // All rows have the same labels, so format them once, as a CSV row with an empty time cell.
    // That gives, for example, `,Alice` and a line break. Each row copies these bytes after its
    // time, and then overwrites the line break.
    var quoted = new ByteArrayOutputStream();
    CsvWriter csv = new CsvWriter(quoted).text("");
    labels.forEach(csv::text);
    csv.endRow();
    byte[] labelBytes = quoted.toByteArray();
    int maxRowBytes = TimeWriter.MAX_BYTES + labelBytes.length + MAX_NUMBER_BYTES * columnFields;
    byte[] text = new byte[8 * maxRowBytes];
    int at = 0;
    for (int row = 0, count = rows.count(); row < count; row++) {
      at = times.write(rows.micros(row), text, at);
      System.arraycopy(labelBytes, 0, text, at, labelBytes.length);
      at += labelBytes.length - 1;
      // The block has a `column` for only some of the table's fields. The others stay empty.
      for (int field = 0, column = 0; field < columnFields; field++) {
        text[at++] = ',';
        if (column < rows.width() && rows.field(column) == field) {
          at = writeNumber(rows.scaled(row, column++), text, at);
        }
      }
      text[at++] = '\n';
      // Flush the buffer if another row might not fit, and after the last row.
      if (at + maxRowBytes > text.length || row + 1 == count) {
        out.write(text, 0, at);
        at = 0;
      }
    }
  }

  /// Writes a scaled value from [EvenRows] as a decimal without trailing zeros, and returns the
  /// index after its last character. The value is a positive number of thousandths, so 36500 is
  /// written as `36.5`.
  private static int writeNumber(int scaled, byte[] text, int from) {
    int integerPart = scaled / EvenRows.SCALE;
    // Count the digits of the integer part, and then write them from right to left.
    int end = from + 1;
    for (int power = 10; power <= integerPart; power *= 10) {
      end++;
    }
    for (int at = end - 1; at >= from; at--, integerPart /= 10) {
      text[at] = (byte) ('0' + integerPart % 10);
    }
    int rest = scaled % EvenRows.SCALE;
    if (rest > 0) {
      text[end++] = '.';
    }
    // Write the decimals from left to right, until only zeros remain.
    for (; rest > 0; rest = rest * 10 % EvenRows.SCALE) {
      text[end++] = (byte) ('0' + rest * 10 / EvenRows.SCALE);
    }
    return end;
  }

  /// Writes one row. In `row.cells()`, the item's cells come first, followed by the cells of the
  /// ordinary columns in field order. A field without a cell is left empty, and several numbers in
  /// one field are joined with `;`.
  private void write(CsvWriter csv, Reading row) throws IOException {
    for (String label : row.labels()) {
      csv.text(label);
    }
    Cells cells = row.cells();
    int next = header.isWide() ? 0 : writeItem(csv, cells);
    for (int field = 0; field < columnFields; field++) {
      if (next == cells.size() || cells.field(next) != field) {
        csv.text("");
      } else if (cells.state(next) == Cells.State.TEXT) {
        csv.text(cells.text(next++));
      } else if (next + 1 < cells.size() && cells.field(next + 1) == field) {
        var several = new StringJoiner(";");
        while (next < cells.size() && cells.field(next) == field) {
          several.add(CsvWriter.plain(cells.value(next++)));
        }
        csv.text(several.toString());
      } else {
        csv.number(cells.value(next++));
      }
    }
    csv.endRow();
  }

  /// Writes the item's value and unit, and returns the number of cells consumed. A blood pressure
  /// has several fields, which are joined as in `120/80`. Several numbers of the same field are
  /// joined as in `65;85`. A number that is missing, or was dropped during cleaning, is left empty.
  private int writeItem(CsvWriter csv, Cells cells) {
    var value = new StringJoiner(cells.size() > 1 && cells.field(0) == cells.field(1) ? ";" : "/");
    int count = 0;
    for (; count < cells.size() && cells.field(count) >= columnFields; count++) {
      value.add(cells.state(count).kept() ? cells.get(count).written() : "");
    }
    csv.text(value.toString())
        .text(count == 0 ? "" : fields.column(cells.field(0)).unit().orElse(""));
    return count;
  }
}
