package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.TimeParser;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.tables.DateText;
import dev.millrace.tables.PlainCells;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Table;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A fast path for parsing the regular tables that patient monitors export. Starting after a row
/// that has been fully validated, it reads the following rows straight from their text into a
/// compact `EvenRows` block. It continues as long as the rows are evenly spaced in time, have the
/// same labels and empty cells, and contain only valid numbers. Any other row is left to
/// [RowReader]. Not thread-safe.
///
/// Times are handled as *stamps*, which `TimeParser` produces: microseconds shifted left by one
/// bit, with the low bit set if the text has a UTC offset. An even difference between two stamps
/// therefore means that both or neither have an offset, and half of it is the difference in
/// microseconds.
final class EvenRowScanner {
  /// The length of `2027-03-14 08:00:00`.
  private static final int ISO_CHARS = 19;

  private static final int MAX_NUMBER_CHARS = 8;

  /// The difference between two stamps that are one second apart.
  private static final long STAMPS_PER_SECOND = 2_000_000;

  private final TimeParser parser;
  private final int timeColumn;
  private final char decimalMark;

  /// Each column's reader, if the column holds exactly one *field* (a measured quantity, such as
  /// heart rate). It is null for the other columns.
  private final @Nullable CellReader[] readers;

  /// The text that every row of the block must have in each column. It is null for the time column
  /// and for columns that hold a number.
  private final @Nullable String[] constants;

  private char separator;

  /// The numbers read so far, row by row, multiplied by `EvenRows.SCALE`. The first `size` elements
  /// are in use.
  private int[] values = new int[256];

  private int size;

  // A cache for ISO 8601 times: the text of the latest minute without its seconds, and the stamp at
  // which that minute starts. For further times in the same minute, only the seconds need to be
  // parsed.
  private @Nullable String minutePrefix;
  private long minuteStamp;

  /// The time of the row that was read last.
  private long stamp;

  EvenRowScanner(
      TimeParser parser, int timeColumn, char decimalMark, @Nullable CellReader[] readers) {
    this.parser = parser;
    this.timeColumn = timeColumn;
    this.decimalMark = decimalMark;
    this.readers = readers;
    this.constants = new String[readers.length];
  }

  /// Returns the block of evenly spaced rows that follows the row at `index`, with times relative
  /// to that row, or null if there are too few. The last evenly spaced row is left out of the
  /// block, because the row after it may be its duplicate.
  ///
  /// @param first the row at `index`, parsed and validated
  @Nullable EvenRows scan(List<Table.Row> rows, int index, RowReader.Valid first) {
    if (!learnRowPattern(rows.get(index), first.cells())) {
      return null;
    }
    size = 0;
    long step = 0;
    int count = 0;
    for (; count <= EvenRows.MAX_ROWS && index + count + 1 < rows.size(); count++) {
      Table.Row row = rows.get(index + count + 1);
      if (!row.isData()
          || row.line().number() != first.line() + count + 1
          || !read(row.line().text())) {
        break;
      }
      // The first interval sets the step, and every later row must be exactly one step further. An
      // odd step would mean that only one of the two times has a UTC offset.
      step = count == 0 ? stamp - first.stamp() : step;
      if (step <= 0 || step % 2 != 0 || stamp != first.stamp() + (count + 1) * step) {
        break;
      }
    }
    if (count < 2) {
      return null;
    }
    // `step / 2` is the step in microseconds. It is both the time from `first` to the block's first
    // row, and the interval between the block's rows.
    int[] fields = new int[first.cells().size()];
    Arrays.setAll(fields, first.cells()::field);
    return new EvenRows(
        fields, Arrays.copyOf(values, (count - 1) * fields.length), step / 2, step / 2);
  }

  /// Fills `constants` and `separator` from the validated row. Returns false if that row is
  /// unsuitable for the fast path: its text must be plainly separated cells in header order, with
  /// no undecodable bytes, and each of its parsed cells must be a valid number.
  @SuppressWarnings("ReferenceEquality") // Another list means that the columns were rearranged.
  private boolean learnRowPattern(Table.Row row, Cells cells) {
    Rows.Line line = row.line();
    if (cells.size() == 0
        || !(row.cells() instanceof PlainCells plain)
        || plain != line.cells()
        || plain.size() != readers.length
        || line.text().indexOf('\uFFFD') >= 0) {
      return false;
    }
    // `cells` has the row's parsed values in column order, but not one for every column. Match them
    // to the columns, with `next` as the first cell that hasn't been matched yet.
    int next = 0;
    for (int column = 0; column < readers.length; column++) {
      CellReader reader = readers[column];
      boolean number =
          reader != null
              && next < cells.size()
              && cells.field(next) == reader.index()
              && cells.state(next) == Cells.State.VALUE;
      next += number ? 1 : 0;
      constants[column] = number || column == timeColumn ? null : line.written(column);
    }
    // The separator is the character that follows the first cell.
    separator = line.text().charAt(line.written(0).length());
    return next == cells.size() && separator != decimalMark;
  }

  /// Parses a line, storing its time in `stamp` and appending its numbers to `values`. Returns
  /// false if the line doesn't follow the learned pattern.
  private boolean read(String text) {
    if (size + readers.length > values.length) {
      values = Arrays.copyOf(values, 2 * (size + readers.length));
    }
    int at = 0;
    for (int column = 0; column < readers.length; column++, at++) {
      String constant = constants[column];
      CellReader reader = readers[column];
      // A column without a constant holds either the time (no reader) or a number. `at` becomes the
      // index after the cell, or -1 if the cell doesn't match.
      if (constant != null) {
        at = text.startsWith(constant, at) ? at + constant.length() : -1;
      } else {
        at = reader == null ? readTime(text, at) : readNumber(text, at, reader);
      }
      // A cell must be followed by the separator, and only the last one may end the line.
      if (at < 0
          || (at < text.length() ? text.charAt(at) != separator : column + 1 < readers.length)) {
        return false;
      }
    }
    // The loop also skips one position after the last cell, although no separator is there.
    return at == text.length() + 1;
  }

  /// Parses a number starting at `from` and appends it to `values`: `36.5` is stored as 36,500.
  /// Returns the index after it, or -1 if the value isn't positive, or would need a correction or a
  /// warning. With too many digits, parsing stops early, and the caller then finds no separator.
  private int readNumber(String text, int from, CellReader reader) {
    int limit = Math.min(text.length(), from + MAX_NUMBER_CHARS);
    int at = from;
    long scaled = 0;
    for (; at < limit && isDigit(text.charAt(at)); at++) {
      scaled = 10 * scaled + text.charAt(at) - '0';
    }
    scaled *= EvenRows.SCALE;
    if (at < limit && text.charAt(at) == decimalMark) {
      // `unit` is the scaled value of a 1 in the current decimal place: 100, 10, and then 1.
      for (long unit = EvenRows.SCALE / 10;
          ++at < limit && unit > 0 && isDigit(text.charAt(at));
          unit /= 10) {
        scaled += unit * (text.charAt(at) - '0');
      }
    }
    values[size++] = (int) scaled;
    return reader.isOrdinary(scaled) ? at : -1;
  }

  /// Parses a time starting at `from` into `stamp`. Returns the index after it, or -1 if it is not
  /// a valid time.
  private int readTime(String text, int from) {
    int end = from + ISO_CHARS;
    if (minutePrefix != null
        && end < text.length()
        && text.charAt(end) == separator
        && text.startsWith(minutePrefix, from)
        && seconds(text, end) >= 0) {
      stamp = minuteStamp + STAMPS_PER_SECOND * seconds(text, end);
      return end;
    }
    end = text.indexOf(separator, from);
    end = end < 0 ? text.length() : end;
    String time = Rows.trim(text.substring(from, end));
    stamp = parser.parse(time);
    if (stamp == DateText.NONE || time.indexOf('"') >= 0) {
      return -1;
    }
    // Cache this minute if the text is a plain ISO time, and the parser's result equals the time as
    // written, without any adjustment.
    if (end - from == ISO_CHARS
        && DateText.parseIso(time) == stamp >> 1
        && seconds(text, end) > 0) {
      minutePrefix = time.substring(0, ISO_CHARS - 2);
      minuteStamp = stamp - STAMPS_PER_SECOND * seconds(text, end);
    }
    return end;
  }

  /// Returns the seconds (0 to 59) in the two characters before `end`, or -1 if they are invalid.
  private static int seconds(String text, int end) {
    char tens = text.charAt(end - 2);
    char ones = text.charAt(end - 1);
    return tens >= '0' && tens <= '5' && isDigit(ones) ? 10 * (tens - '0') + ones - '0' : -1;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
