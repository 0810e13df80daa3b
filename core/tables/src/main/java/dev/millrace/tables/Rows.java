package dev.millrace.tables;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a table, such as a CSV file or a workbook's sheet. It starts at the first
/// line, and includes empty rows. Not thread-safe.
public interface Rows extends Closeable {
  /// The maximum number of lines and characters in one row of a text file. A row spans several
  /// lines if a quoted cell contains line breaks.
  record Bounds(int lines, int chars) {
    /// Tight bounds for recordings of measurements, so that a stray quote can't swallow many of the
    /// following rows.
    public static final Bounds RECORDING = new Bounds(20, 1 << 18);

    /// The bounds for tables with notes and other free text.
    public static final Bounds FREE_TEXT = new Bounds(100_000, 1 << 22);
  }

  /// Removes the spaces and one pair of single quotes around a cell. All no-break spaces (U+00A0
  /// and U+202F) become ordinary spaces first.
  static String trim(String cell) {
    String text = cell.replace('\u00a0', ' ').replace('\u202f', ' ').strip();
    return text.length() > 1 && text.charAt(0) == '\'' && text.endsWith("'")
        ? text.substring(1, text.length() - 1).strip()
        : text;
  }

  /// The next row, or null after the last.
  @Nullable Line next() throws IOException;

  /// The next row that is not empty, or null.
  ///
  /// @param checkCancelled throws when the work is cancelled
  default @Nullable Line nextFilled(Runnable checkCancelled) throws IOException {
    for (Line row = next(); row != null; row = next()) {
      if (row.number() % 256 == 0) {
        checkCancelled.run();
      }
      if (!row.blank()) {
        return row;
      }
    }
    return null;
  }

  /// One row. A text row without quotes is split lazily, by the thread that asks for its cells.
  final class Line {
    private final long number;
    private final String text;

    /// The character at which `text` is split. Unused if the row was created with its cells.
    private final char separator;

    /// The trimmed cells, or null if `text` hasn't been split yet.
    private @Nullable List<String> cells;

    /// The cells before they were trimmed. Only a row that was created by `of` has them.
    private @Nullable List<String> written;

    /// Creates a row that has already been split into cells.
    public Line(long number, List<String> cells, String text) {
      this(number, text, ',');
      this.cells = cells;
    }

    /// Creates a row without quotes, which is split when its cells are first needed.
    Line(long number, String text, char separator) {
      this.number = number;
      this.text = text;
      this.separator = separator;
    }

    /// Creates a row from untrimmed cells, as is done for a text row that contains quotes.
    static Line of(long number, List<String> written, String text) {
      List<String> cells = new ArrayList<>(written);
      cells.replaceAll(cell -> trim(cell).replace("\r\n", "\n").replace('\r', '\n'));
      var line = new Line(number, cells, text);
      line.written = written;
      return line;
    }

    /// The 1-based number of the row's first line in the file.
    public long number() {
      return number;
    }

    /// The row as it is written in the file.
    public String text() {
      return text;
    }

    public List<String> cells() {
      if (cells == null) {
        cells = TextRows.splitPlain(text, separator);
      }
      return cells;
    }

    /// Returns a cell as written: before [Rows#trim], and with the file's own line endings.
    public String written(int index) {
      if (written != null) {
        return written.get(index);
      }
      // `PlainCells`, the cells of a lazily split row, can cut the untrimmed cell from the row's
      // text. For any other row, only the cells themselves are known.
      return cells() instanceof PlainCells plain ? plain.written(index) : cells().get(index);
    }

    public boolean blank() {
      // Fast path: a row that starts like a word or a number isn't blank, and needn't be split.
      if (!text.isEmpty() && (Character.isLetterOrDigit(text.charAt(0)) || text.charAt(0) == '-')) {
        return false;
      }
      // A line with only `""` isn't blank: programs write that for an empty cell in a single-column
      // table.
      return !text.equals("\"\"") && cells().stream().allMatch(String::isEmpty);
    }
  }

  /// A table that can be read several times.
  interface Opener {
    Rows open() throws IOException;

    /// The table's separator, decimal mark, encoding and sheet, as far as they are known. By
    /// default, only the decimal mark is known, and it is a point.
    default Dialect dialect() {
      return new Dialect(
          Optional.empty(), Optional.of("point"), Optional.empty(), Optional.empty());
    }
  }
}
