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
/// A *wide* input table has one column per field. Any other table has one row per measurement, and
/// the kind of measurement in a row, such as heart rate, is called the row's *item*.
final class CleanedTable {
  private static final int MAX_NUMBER_BYTES = 12;

  private final Header header;
  private final Fields fields;
  private final TimeWriter timeWriter;

  /// The number of fields that come from ordinary columns. They have the lowest field indexes, and
  /// the fields of items follow.
  private final int columnFields;

  CleanedTable(Layout layout, TimeWriter timeWriter) {
    this.header = layout.header();
    this.fields = layout.fields();
    this.timeWriter = timeWriter;
    this.columnFields = fields.ofColumns().values().stream().mapToInt(List::size).sum();
  }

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

  /// Formats entries that represent `count` rows in total. An entry is either a single row, or a
  /// block of evenly spaced rows (`EvenRows`) attached to the row that precedes it. In the second
  /// case only the block is written, because the preceding row also has its own entry.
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

  private void writeBlock(List<String> labels, EvenRows rows, TimeWriter times, OutputStream out)
      throws IOException {
    // All rows have the same labels (person and key cells), so format them once. `prefix` begins
    // with a comma and ends with a line break, which is overwritten in each row.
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
  /// joined as in `65;85`.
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
