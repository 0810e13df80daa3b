package dev.millrace.tables;

import static dev.millrace.tables.TableStart.filledWidth;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The first rows of a table file, as queries and previews read it, and where the table begins. Any
/// text above the header is called the *title*.
///
/// The detection of separators and headers (see [TableStart]) is designed for recordings of
/// measurements. Queries also read tables with free text and rows without numbers, so this class
/// runs that detection and then corrects its typical mistakes.
///
/// @param opener reads the whole table from its start, with the corrected separator
/// @param rows the first non-empty rows; at least one
/// @param first the first of those rows after the title: the header, if the table has one
public record TableHead(Rows.Opener opener, List<Rows.Line> rows, Rows.Line first) {
  private static final int MAX_ROWS = 1000;
  private static final int MAX_CHARS = 1 << 19;

  /// Matches the first cell of a comment line, such as `# exported today`, or of a settings line,
  /// such as `Device:`.
  private static final Pattern REMARK = Pattern.compile("(?s)#.*\\S\\s.*|.*[:=]");

  /// Reads the first rows, detects the separator unless it is specified, and finds the end of the
  /// title.
  ///
  /// @param stated the format settings that the user specified
  /// @param checkCancelled throws if the work is cancelled
  /// @throws UnreadableTableException if the file is empty, damaged or not text
  /// @throws AmbiguousFileException if a workbook has several sheets, or the encoding is unknown
  public static TableHead of(Source file, Dialect stated, Runnable checkCancelled)
      throws IOException {
    var reader = new Reader(file, stated.encoding(), checkCancelled);
    Rows.Opener found = TableFile.of(file, stated, Rows.Bounds.FREE_TEXT);
    // Keep a separator that the user specified. A workbook (a ZIP file) needs no correction either.
    Rows.Opener opener =
        found.dialect().separator().equals(stated.separator()) || TableFile.isZip(file)
            ? found
            : reader.withCorrectedSeparator(found);
    TableStart start = TableStart.of(file.name(), opener, new HeaderHints() {}, checkCancelled);
    List<Rows.Line> rows = reader.head(opener);
    return new TableHead(opener, rows, firstRow(rows, start));
  }

  /// Whether the file's first line consists of numbers or times, so that there is no header. Years
  /// don't count, because they are common as column names.
  public boolean beginsWithData() {
    return first.number() == 1
        && first.cells().stream()
            .allMatch(cell -> TableStart.isValue(cell) && !cell.matches("(?:19|20)\\d\\d"));
  }

  /// Whether a row is a comment or a setting.
  public static boolean isRemark(Rows.Line row) {
    return REMARK.matcher(row.cells().getFirst()).matches();
  }

  /// Whether an empty line precedes the row at this index, which must be at least 1. `rows` omits
  /// empty lines, so they show as a gap in the line numbers. One row can span several lines.
  public static boolean followsGap(List<Rows.Line> rows, int index) {
    return index < rows.size()
        && rows.get(index).number()
            > rows.get(index - 1).number() + rows.get(index - 1).text().lines().count();
  }

  /// Finds the first row after the title. [TableStart] expects numbers in every data row, so it can
  /// mistake the real header and some text rows for a title. If a row of its supposed title is at
  /// least as wide as its supposed header, and isn't a comment or setting, the table therefore
  /// starts at the first such row. The supposed title is trusted, however, if a blank line clearly
  /// separates it from the header. A row's width is its number of cells, without empty ones at the
  /// end.
  private static Rows.Line firstRow(List<Rows.Line> rows, TableStart start) {
    int title = Math.min(start.title().size(), rows.size() - 1);
    int width = filledWidth(rows.get(title).cells());
    // `title` is the number of supposed title rows, and therefore the index of the header. The
    // title is clearly separated if there is a header, with a blank line above it but not below it,
    // and at least one title row is narrower than the header.
    boolean blankLineEndsTitle =
        title > 0
            && !start.names().isEmpty()
            && followsGap(rows, title)
            && !followsGap(rows, title + 1)
            && rows.stream().limit(title).anyMatch(row -> filledWidth(row.cells()) < width);
    for (int i = 0; i < title && !blankLineEndsTitle; i++) {
      if (filledWidth(rows.get(i).cells()) >= width && !isRemark(rows.get(i))) {
        return rows.get(i);
      }
    }
    return rows.get(title);
  }

  /// Reads the start of one file, with different separators if necessary.
  ///
  /// @param check throws if the work is cancelled
  private record Reader(Source file, Optional<String> encoding, Runnable check) {
    Rows.Opener open(Optional<String> separator) throws IOException {
      return TableFile.of(
          file,
          new Dialect(separator, Optional.empty(), encoding, Optional.empty()),
          Rows.Bounds.FREE_TEXT);
    }

    /// Corrects the detected separator. Detection is designed for recordings, whereas in free text,
    /// spaces and semicolons can outnumber the real separator.
    ///
    /// The detected separator is normally kept if the rows form a *rectangle*, meaning that all
    /// have the same number of cells, and more than one. Otherwise, the first separator that gives
    /// a rectangle is used. The exceptions are explained below.
    Rows.Opener withCorrectedSeparator(Rows.Opener found) throws IOException {
      String separator = found.dialect().separator().orElseThrow();
      List<Rows.Line> rows = head(found);
      if (separator.equals(" ")) {
        // Also accept a table from the R language. Its header is quoted, and is one cell shorter
        // than the other rows, because the column of row names has no name.
        boolean aligned =
            isRectangle(rows)
                || (rows.size() > 1
                    && rows.getFirst().text().startsWith("\"")
                    && isRectangle(rows.subList(1, rows.size())));
        // A space is never kept in a `.csv` or `.tsv` file. If no separator fits, use a comma.
        return aligned && !hasExtension("[ct]sv")
            ? found
            : openWithUniformWidth().orElse(open(Optional.of(",")));
      }
      if (rows.isEmpty() || isRectangle(rows)) {
        return found;
      }
      // The file may be a single column whose values contain commas: either numbers such as `36,5`,
      // or text in a `.tsv` file. Reopen it with a separator that leaves those values whole.
      if (separator.equals(",")) {
        boolean decimalCommas =
            rows.getFirst().cells().size() == 1
                && rows.stream().skip(1).allMatch(row -> row.text().matches("-?\\d+(?:,\\d+)?"));
        if (decimalCommas) {
          return open(Optional.of(";"));
        }
        // A first row of one cell may also be a title, if it is a remark or a blank line follows.
        boolean oneColumn =
            rows.getFirst().cells().size() == 1
                && !followsGap(rows, 1)
                && !isRemark(rows.getFirst());
        if (oneColumn && hasExtension("tsv")) {
          return open(Optional.of("\t"));
        }
      }
      return openWithUniformWidth().orElse(found);
    }

    /// Opens the file with the first separator that gives a rectangle, if any. This parses whole
    /// rows, so it also works for multi-line cells, which mislead the line-based detection in
    /// [Separator].
    private Optional<Rows.Opener> openWithUniformWidth() throws IOException {
      for (String separator : List.of(",", "\t", ";", "|")) {
        Rows.Opener table = open(Optional.of(separator));
        if (isRectangle(head(table))) {
          return Optional.of(table);
        }
      }
      return Optional.empty();
    }

    private boolean hasExtension(String pattern) {
      return file.name().matches("(?is).*\\." + pattern + "(?:\\.gz|\\.zst|\\.bz2)?");
    }

    private static boolean isRectangle(List<Rows.Line> rows) {
      return rows.stream()
          .allMatch(row ->
              row.cells().size() > 1 && row.cells().size() == rows.getFirst().cells().size());
    }

    List<Rows.Line> head(Rows.Opener table) throws IOException {
      List<Rows.Line> head = new ArrayList<>();
      try (Rows rows = table.open()) {
        long chars = 0;
        for (Rows.Line row;
            head.size() < MAX_ROWS
                && chars < MAX_CHARS
                && (row = rows.nextFilled(check)) != null; ) {
          head.add(row);
          chars += row.text().length();
        }
      }
      return head;
    }
  }
}
