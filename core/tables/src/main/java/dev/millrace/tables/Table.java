package dev.millrace.tables;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table file's rows under a single list of columns. A file may repeat its header, for example
/// each time a recorder restarts, and later headers may have different columns or a different
/// order. The rows under one header form a *section*, and a [Section] maps their cells to the
/// table's columns. Immutable.
public final class Table {
  public static final int MAX_COLUMNS = 4096;
  private static final int MAX_PASSES = 8;

  private final String file;
  private final Rows.Opener opener;

  /// The beginning of the file: its first header (`names()`, empty if there is none), its row of
  /// units, and its first data rows.
  private final TableStart start;

  /// Recognises typical column names, and normalizes their spelling.
  private final HeaderHints hints;

  private final Section firstSection;
  private final List<String> names;

  /// The column names, normalized so that different spellings of one name are equal.
  private final List<String> keys;

  private final Set<String> knownKeys;

  /// See [#filledDown].
  private final List<Integer> filledColumns;

  /// Thrown when a header in the middle of the file has additional columns. [#withAllColumns]
  /// returns a table that includes them.
  public static final class MoreColumns extends RuntimeException {
    private final List<String> names;

    private MoreColumns(List<String> names) {
      this.names = names;
    }
  }

  /// A non-empty row. It may be handed to another thread, but only one thread may use it.
  public static final class Row {
    private final Rows.Line line;
    private final @Nullable Section section;

    /// The row's cells, if some of them were taken from a row above.
    private @Nullable List<String> filled;

    private Row(Rows.Line line, @Nullable Section section) {
      this.line = line;
      this.section = section;
    }

    public Rows.Line line() {
      return line;
    }

    /// Whether the row is data, and not a title or a header.
    public boolean isData() {
      return section != null;
    }

    /// Returns one cell for each column of the table, or null unless this is a data row that fits
    /// its header.
    public @Nullable List<String> cells() {
      return section == null || filled != null ? filled : section.arrange(line.cells());
    }

    /// Whether this is a data row with more cells than its header allows.
    public boolean tooLong() {
      return section != null && section.tooLong(line.cells());
    }
  }

  private Table(
      String file,
      Rows.Opener opener,
      TableStart start,
      HeaderHints hints,
      Section firstSection,
      List<String> names,
      List<Integer> filledColumns) {
    if (names.size() > MAX_COLUMNS) {
      throw new UnreadableTableException(
          file, "it has more than 4,096 columns", "remove those that are not needed");
    }
    this.file = file;
    this.opener = opener;
    this.start = start;
    this.hints = hints;
    this.firstSection = firstSection.inTableOf(names.size());
    this.names = names;
    this.keys = names.stream().map(hints::key).toList();
    this.knownKeys = Set.copyOf(keys);
    this.filledColumns = filledColumns;
  }

  /// The table with the columns of its first header.
  public static Table of(String file, Rows.Opener opener, TableStart start, HeaderHints hints) {
    Section firstSection = Section.first(start, opener.dialect());
    int width = firstSection.tableWidth();
    List<String> names =
        new ArrayList<>(start.names().subList(0, Math.min(width, start.names().size())));
    // If the rows have more cells than the header has names, the extra columns get empty names.
    // They normally come last, but R's row numbers come first.
    if (names.size() + 1 == width && hasRowNames(start)) {
      names.addFirst("");
    }
    names.addAll(Collections.nCopies(width - names.size(), ""));
    return new Table(
        file,
        opener,
        start,
        hints,
        firstSection,
        List.copyOf(names),
        /* filledColumns= */ List.of());
  }

  /// Returns this table with merged cells: a row that is empty in all of these columns takes their
  /// cells from the row above.
  public Table filledDown(List<Integer> columns) {
    return new Table(file, opener, start, hints, firstSection, names, columns);
  }

  public boolean isFilledDown() {
    return !filledColumns.isEmpty();
  }

  /// Detects R's row names: R writes each row's number before its cells, with no column name for
  /// it. The number must be followed by a time, or be quoted while the next cell isn't, as in
  /// `"1",72,98`.
  private static boolean hasRowNames(TableStart start) {
    return !start.names().isEmpty()
        && start.data().stream()
            .allMatch(row ->
                row.cells().size() > 1
                    && row.cells().getFirst().matches("\\d+")
                    && (row.text().matches("\"\\d+\".[^\"].*")
                        || DateText.isTime(row.cells().get(1))));
  }

  /// Whether most rows end in cells for which the header has no names.
  public boolean hasUnnamedCells() {
    int width = firstSection.columns().size();
    return !start.names().isEmpty()
        && width > start.names().size()
        && names.get(width - 1).isEmpty();
  }

  /// Reads the whole file, and returns the table with the columns of all its headers.
  public Table withAllColumns(Runnable checkCancelled) throws IOException {
    // Repeat until no more columns are found, because a new column name can reveal that an earlier
    // line is a header too.
    Table table = this;
    for (int pass = 0; pass < MAX_PASSES; pass++) {
      Table wider = table.withColumnsOfHeaders(checkCancelled);
      if (wider.names.size() == table.names.size()) {
        return table;
      }
      table = wider;
    }
    throw new UnreadableTableException(
        file, "its headers can't be told from its rows", "give a table with one header");
  }

  private Table withColumnsOfHeaders(Runnable checkCancelled) throws IOException {
    Table table = this;
    try (Rows rows = opener.open()) {
      for (Rows.Line line; (line = rows.nextFilled(checkCancelled)) != null; ) {
        try {
          if (line.number() > start.lastLine() && table.isHeader(line)) {
            // Called only to throw `MoreColumns` if this header has new names.
            var _ = table.section(line);
          }
        } catch (MoreColumns more) {
          table =
              new Table(
                  file,
                  opener,
                  start,
                  hints,
                  firstSection,
                  Stream.concat(table.names.stream(), more.names.stream()).toList(),
                  filledColumns);
        }
      }
    }
    return table;
  }

  public String file() {
    return file;
  }

  public Dialect dialect() {
    return opener.dialect();
  }

  public TableStart start() {
    return start;
  }

  /// The name of each column, which may be empty.
  public List<String> names() {
    return names;
  }

  /// Whether most rows have fewer cells than the header, and their last cells count as empty.
  public boolean hasShortRows() {
    // Compare the cells that a row needs with the columns that the header names. If there is no
    // header, all columns count.
    return firstSection.minCells()
        < Math.min(
            firstSection.columns().size(),
            start.names().isEmpty() ? MAX_COLUMNS : start.names().size());
  }

  /// Begins to read from the first line.
  ///
  /// @param checkCancelled throws when the work is cancelled
  public Cursor open(Runnable checkCancelled) throws IOException {
    return new Cursor(opener.open(), checkCancelled);
  }

  /// One pass over the rows. Not thread-safe.
  public final class Cursor implements Closeable {
    private final Rows rows;
    private final Runnable checkCancelled;
    private Section section = firstSection;

    /// Whether the previous row was a header in the middle of the file.
    private boolean afterHeader;

    /// The last row that had a cell in `filledColumns`, or null if the following rows may not be
    /// its.
    private @Nullable List<String> above;

    private Cursor(Rows rows, Runnable checkCancelled) {
      this.rows = rows;
      this.checkCancelled = checkCancelled;
    }

    /// The next row, or null after the last.
    ///
    /// @throws MoreColumns at a header with a name that the table does not have
    public @Nullable Row next() throws IOException {
      Rows.Line line = rows.nextFilled(checkCancelled);
      if (line == null) {
        return null;
      }
      // These lines aren't data: everything before the first data row, and the row of units when
      // it is repeated under a later header.
      if (line.number() <= start.lastLine()
          || (afterHeader && line.cells().equals(start.units()))) {
        return new Row(line, /* section= */ null);
      }
      afterHeader = isHeader(line);
      if (afterHeader) {
        section = section(line);
      }
      var row = new Row(line, afterHeader ? null : section);
      if (isFilledDown() && row.isData()) {
        fillDown(row);
      }
      return row;
    }

    private void fillDown(Row row) {
      List<String> cells = row.cells();
      if (cells == null) {
        // A damaged row may begin another block, unless it begins with the empty cells.
        List<String> written = row.line.cells();
        boolean continues =
            filledColumns.stream().allMatch(i -> i < written.size() && written.get(i).isEmpty());
        above = continues ? above : null;
      } else if (!filledColumns.stream().allMatch(i -> cells.get(i).isEmpty())) {
        above = cells;
      } else if (above != null) {
        row.filled = new ArrayList<>(cells);
        for (int column : filledColumns) {
          row.filled.set(column, above.get(column));
        }
      }
    }

    @Override
    public void close() throws IOException {
      rows.close();
    }
  }

  /// Whether a row in the middle of the file is another header. A *known* name is one that the
  /// table already has. A header contains no numbers or times, unless they are known names. It must
  /// also meet one of these conditions:
  ///
  /// - It repeats the first header.
  /// - It has at least two known names.
  /// - It has several names, of which one is known, and at least one (the same or another) is a
  ///   typical column name according to `hints`.
  private boolean isHeader(Rows.Line line) {
    if (start.names().isEmpty() || isPlainlyData(line.text())) {
      return false;
    }
    for (String cell : line.cells()) {
      if (TableStart.isValue(cell) && !names.contains(cell)) {
        return false;
      }
    }
    List<String> cells =
        TableStart.names(line).stream()
            .filter(cell -> !cell.isEmpty() && !TableStart.isValue(cell))
            .toList();
    List<String> known =
        cells.stream().filter(cell -> knownKeys.contains(hints.key(cell))).toList();
    return !known.isEmpty()
        && (known.size() > 1
            || TableStart.names(line).equals(start.names())
            || (cells.size() > 1 && cells.stream().anyMatch(hints::expects)));
  }

  /// A quick test that avoids splitting most rows: data rows usually start with a digit or contain
  /// a time.
  private static boolean isPlainlyData(String text) {
    if (Character.isDigit(text.charAt(0))) {
      return true;
    }
    int colon = text.indexOf(':');
    return colon > 0
        && colon + 1 < text.length()
        && Character.isDigit(text.charAt(colon - 1))
        && Character.isDigit(text.charAt(colon + 1));
  }

  /// Maps the names in a later header to the table's columns. If a name occurs several times, each
  /// occurrence takes the next column of that name.
  ///
  /// @throws MoreColumns if the table has no column for some of the names
  private Section section(Rows.Line header) {
    List<String> written = TableStart.names(header);
    if (written.equals(start.names())) {
      return firstSection;
    }
    Map<String, Deque<Integer>> unusedColumnsByKey = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      unusedColumnsByKey.computeIfAbsent(keys.get(i), _ -> new ArrayDeque<>()).add(i);
    }
    List<Integer> columns = new ArrayList<>();
    List<String> newNames = new ArrayList<>();
    for (String name : written.subList(0, TableStart.filledWidth(written))) {
      Deque<Integer> places = unusedColumnsByKey.get(hints.key(name));
      if (places == null || places.isEmpty()) {
        newNames.add(name);
      } else {
        columns.add(places.remove());
      }
    }
    if (!newNames.isEmpty()) {
      throw new MoreColumns(newNames);
    }
    // A row under this header needs a cell for each column, and may end with any number of extra
    // empty cells. Its cells must be rearranged into the table's column order.
    return new Section(
        columns,
        /* minCells= */ columns.size(),
        /* paddedCells= */ Section.ANY,
        /* tableWidth= */ names.size(),
        /* inPlace= */ false);
  }
}
