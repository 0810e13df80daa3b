package dev.millrace.tables;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The first rows of a table file, divided into its title, header and data. The *title* is
/// everything above the header, such as a device's name and settings. A cell that is a number or a
/// time is called a *value*, and data rows are recognised by where they have values.
///
/// The caller's `HeaderHints` help to find the header. They recognise *expected* names, which are
/// typical column names, and *measurements*, which are the columns that the caller wants to read.
///
/// @param names the column names as written; empty if the table has no header
/// @param units the row of units under the names; empty if there is none
/// @param lastLine the number of the last line before the data, or 0
public record TableStart(
    List<Rows.Line> title,
    List<String> names,
    List<String> units,
    long lastLine,
    List<Rows.Line> data) {
  private static final int MAX_ROWS = 1000;

  /// How many rows [#orAfterSettings] searches for a better header.
  private static final int MAX_SETTINGS = 5000;

  private static final int MAX_CHARS = 1 << 19;

  /// The number of consecutive rows of the same shape that shows that the data has begun.
  private static final int MIN_DATA_ROWS = 8;

  private static final Pattern DATA_SECTION = Pattern.compile("(?i)\\[\\w*data]");

  /// Matches the first cell of a settings line, such as `Range=`. A cell such as `ChannelTitle=`
  /// doesn't match, because the rest of its line may be the column names.
  private static final Pattern SETTING = Pattern.compile("(?i)(?!channel|column|label).+=");

  /// Reads the first rows.
  ///
  /// @param checkCancelled throws when the work is cancelled
  /// @throws UnreadableTableException when the file has no row
  public static TableStart of(
      String file, Rows.Opener table, HeaderHints hints, Runnable checkCancelled)
      throws IOException {
    return readSkipping(file, table, hints, /* skipped= */ 0, checkCancelled);
  }

  private boolean hasKnownHeader(HeaderHints hints) {
    return names.stream().anyMatch(hints::expects) && names.stream().anyMatch(hints::isMeasurement);
  }

  /// Looks for a better header further down, unless the current header already has an expected name
  /// and a measurement. This is needed because a block of settings can be longer than the table, or
  /// look like a table itself. The better header must have an expected name and a measurement, and
  /// be followed by rows of values. Returns this instance if there is none.
  public TableStart orAfterSettings(
      String file, Rows.Opener table, HeaderHints hints, Runnable checkCancelled)
      throws IOException {
    if (hasKnownHeader(hints)) {
      return this;
    }
    try (Rows all = table.open()) {
      long chars = 0;
      Rows.Line row;
      for (int i = 0;
          i < MAX_SETTINGS && chars < MAX_CHARS && (row = all.nextFilled(checkCancelled)) != null;
          i++) {
        chars += row.text().length();
        List<String> cells = row.cells();
        // A candidate has several cells and no numbers, and includes both an expected name and a
        // measurement. Only the first candidate is examined.
        if (i > 0
            && cells.size() > 1
            && !Character.isDigit(row.text().charAt(0))
            && cells.stream().noneMatch(Numbers::isNumber)
            && cells.stream().anyMatch(hints::expects)
            && cells.stream().anyMatch(hints::isMeasurement)) {
          TableStart later = readSkipping(file, table, hints, i, checkCancelled);
          return later.hasKnownHeader(hints) && isTitleOf(later, hints) ? later : this;
        }
      }
    }
    return this;
  }

  /// Whether the rows above the `later` header are its title. They might instead be earlier data of
  /// the same table, which must not be skipped. The result is false in any of these cases:
  ///
  /// - The later header has fewer than two data rows, or the first of them has no values.
  /// - This header and the later one begin with the same name.
  /// - At least two rows above the later header have values in exactly the same columns as its
  ///   first data row.
  private boolean isTitleOf(TableStart later, HeaderHints hints) {
    if (later.data.size() < 2
        || (!names.isEmpty()
            && hints.key(names.getFirst()).equals(hints.key(later.names.getFirst())))) {
      return false;
    }
    List<Boolean> values = later.data.getFirst().cells().stream().map(TableStart::isValue).toList();
    return values.contains(true)
        && later.title.stream()
                .filter(
                    row -> row.cells().stream().map(TableStart::isValue).toList().equals(values))
                .count()
            < 2;
  }

  /// Reads the start of a table whose title has at least `skipped` rows.
  private static TableStart readSkipping(
      String file, Rows.Opener table, HeaderHints hints, int skipped, Runnable checkCancelled)
      throws IOException {
    List<Rows.Line> rows = new ArrayList<>();
    // The search for the header begins at the index `first`: after the skipped rows, after the last
    // marker line such as `[Data]`, and after any YAML front matter.
    int first = skipped;
    try (Rows all = table.open()) {
      long chars = 0;
      for (Rows.Line row;
          rows.size() < skipped + MAX_ROWS
              && chars < MAX_CHARS
              && (row = all.nextFilled(checkCancelled)) != null; ) {
        rows.add(row);
        chars += rows.size() > skipped ? row.text().length() : 0;
        first =
            rows.size() > skipped && DATA_SECTION.matcher(row.text()).matches()
                ? rows.size()
                : first;
      }
    }
    first = Math.max(first, frontMatterRows(rows));
    if (first == rows.size()) {
      throw new UnreadableTableException(file, "it is empty", "export it again");
    }
    var search = new Search(rows.subList(first, rows.size()), hints);
    // The search's indexes are relative to `first`.
    int at = search.header();
    if (at < 0) {
      // There is no header, so everything above the first data row is the title.
      return new TableStart(List.of(), List.of(), List.of(), /* lastLine= */ 0, rows)
          .withLongerTitle(first + search.firstData());
    }
    // `last` is the last row before the data: the header, or the row of units below it.
    int last = first + at + (search.isUnits(at + 1) ? 1 : 0);
    return new TableStart(
        rows.subList(0, first + at),
        names(rows.get(first + at)),
        search.isUnits(at + 1) ? rows.get(last).cells() : List.of(),
        rows.get(last).number(),
        rows.subList(last + 1, rows.size()));
  }

  /// Counts the rows of YAML front matter, which is a block of settings between two lines of `---`.
  /// More than half of the block's lines must look like settings (`name: value`, `name=value` or `-
  /// item`), so that a header between two such lines isn't mistaken for front matter.
  private static int frontMatterRows(List<Rows.Line> rows) {
    if (rows.isEmpty() || !rows.getFirst().text().strip().matches("-{3,}")) {
      return 0;
    }
    int settings = 0;
    for (int i = 1; i + 1 < rows.size(); i++) {
      String text = rows.get(i).text().strip();
      if (text.matches("-{3,}|\\.{3}")) {
        return 2 * settings >= i ? i + 1 : 0;
      }
      settings += text.matches("- .*|\\p{L}[^:=,;]*(?:=.*|:|:\\s.*)") ? 1 : 0;
    }
    return 0;
  }

  /// Returns a copy in which the first rows of data belong to the title.
  public TableStart withLongerTitle(int rows) {
    return rows == 0
        ? this
        : new TableStart(
            Stream.concat(title.stream(), data.stream().limit(rows)).toList(),
            names,
            units,
            data.get(rows - 1).number(),
            data.subList(rows, data.size()));
  }

  /// Returns a header's cells, without any leading comment marker. In `# time hr`, split at spaces,
  /// the marker is a cell of its own. In `#time,hr`, it is part of the first name.
  static List<String> names(Rows.Line header) {
    List<String> names = new ArrayList<>(header.cells());
    if (names.getFirst().equals("#") && header.text().matches("# +\\w.*")) {
      names.removeFirst();
    }
    names.set(0, names.getFirst().replaceFirst("^# *(?=.)", ""));
    return names;
  }

  /// Whether a cell is a number or a time.
  public static boolean isValue(String cell) {
    return Numbers.isNumber(cell) || DateText.isTime(cell);
  }

  /// The number of cells up to the last one that is not empty.
  public static int filledWidth(List<String> cells) {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isEmpty()) {
      width--;
    }
    return width;
  }

  /// The most frequent number, or the largest of several such numbers. It is 0 for an empty stream.
  static int mode(IntStream numbers) {
    Map<Integer, Integer> counts = new HashMap<>();
    numbers.forEach(number -> counts.merge(number, 1, Integer::sum));
    return counts.entrySet().stream()
        .max(Map.Entry.<Integer, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
        .map(Map.Entry::getKey)
        .orElse(0);
  }

  /// The search for the header. It first finds the shape of a data row: the number of cells that
  /// most rows have, and the column of their first value. The data starts at the first run of rows
  /// with that shape. The header is then the row above the data that scores highest as a list of
  /// column names.
  private static final class Search {
    private final List<Rows.Line> rows;
    private final HeaderHints hints;

    /// The number of cells in a typical data row, including empty ones.
    private final int rowCells;

    /// The number of cells in a typical data row, up to its last non-empty cell.
    private final int filledCells;

    /// The column in which most rows have their first number or time, or -1 if the table contains
    /// only text.
    private final int valueColumn;

    /// The index at which the first run of data rows begins, or the number of rows if none does.
    private final int dataStart;

    Search(List<Rows.Line> rows, HeaderHints hints) {
      this.rows = rows;
      this.hints = hints;
      // Sample the second half of the rows, which is the most likely to be past the title.
      List<List<String>> later =
          rows.stream().skip(rows.size() / 2).limit(100).map(Rows.Line::cells).toList();
      this.rowCells = mode(later.stream().mapToInt(List::size));
      // Only rows with a value count. The columns are shifted by 1, so that `mode`'s result of 0
      // for no such rows becomes -1.
      this.valueColumn =
          mode(later.stream().mapToInt(cells -> firstValue(cells) + 1).filter(at -> at > 0)) - 1;
      int laterFilled =
          later.stream()
              .filter(cells -> cells.size() == rowCells)
              .mapToInt(TableStart::filledWidth)
              .max()
              .orElse(0);
      // Prefer the width of earlier, fuller rows if there are enough of them. The later rows may
      // contain only a time, because a patient monitor keeps writing rows while its sensors are
      // off.
      int[] wider =
          IntStream.range(0, rows.size())
              .filter(this::isData)
              .map(i -> filledWidth(rows.get(i).cells()))
              .filter(width -> width > laterFilled)
              .toArray();
      this.filledCells = wider.length < MIN_DATA_ROWS ? laterFilled : mode(IntStream.of(wider));
      this.dataStart =
          IntStream.range(0, rows.size())
              .filter(i ->
                  IntStream.range(i, Math.min(i + MIN_DATA_ROWS, rows.size()))
                      .allMatch(this::isData))
              .findFirst()
              .orElse(rows.size());
    }

    /// Returns the index of the first number or time among the cells, or -1 if there is none.
    private static int firstValue(List<String> cells) {
      return IntStream.range(0, cells.size())
          .filter(i -> isValue(cells.get(i)))
          .findFirst()
          .orElse(-1);
    }

    private boolean isData(int row) {
      List<String> cells = rows.get(row).cells();
      return cells.size() == rowCells
          && valueColumn >= 0
          && valueColumn < rowCells
          && isValue(cells.get(valueColumn));
    }

    int firstData() {
      return IntStream.range(0, rows.size()).filter(this::isData).findFirst().orElse(0);
    }

    /// Returns the index of the first header row, or -1 if there is no header.
    ///
    /// The row above the data with the best [#score] wins. If it repeats an earlier header of the
    /// same table, that earlier header is returned instead.
    int header() {
      int best = -1;
      int bestScore = 0;
      for (int i = 0, dataRowsSeen = 0; i < dataStart; dataRowsSeen += isData(i++) ? 1 : 0) {
        // A row of units directly below the best row so far doesn't compete with it.
        int score = isUnits(i) && best == i - 1 ? 0 : score(i, /* afterData= */ dataRowsSeen > 0);
        // In a table with values, a tie goes to the later row, which is closer to the data.
        boolean tiesAndIsLater =
            score == bestScore && score > 0 && valueColumn >= 0 && best < dataStart;
        if (score > bestScore || tiesAndIsLater) {
          best = i;
          bestScore = score;
        }
      }
      if (best < 0) {
        return isColumnNumbers(rows.getFirst().cells()) ? 0 : -1;
      }
      List<String> names = names(rows.get(best));
      return IntStream.range(0, best)
          .filter(i -> isEarlierHeader(i, names))
          .findFirst()
          .orElse(best);
    }

    /// Scores a row as a header candidate, with 0 for a row that can't be one. A row with more
    /// names scores higher, and a row with an expected name outranks all others. A row that mixes
    /// names with column numbers gets the lowest positive score, as does the header of a table with
    /// one column.
    ///
    /// @param afterData whether a data row comes before this row
    private int score(int row, boolean afterData) {
      List<String> cells = names(rows.get(row));
      List<String> names = cells.stream().filter(cell -> !cell.isEmpty()).toList();
      if (SETTING.matcher(cells.getFirst()).matches()) {
        return 0;
      }
      // In a table with one column, the header is a single name that isn't a value, a setting or a
      // placeholder such as `NA`. If there are values, it is at most two rows above the first.
      if (filledCells == 1 && cells.size() <= rowCells) {
        boolean plain =
            names.size() == 1 && !names.getFirst().matches("(?i).*[:=,\t].*|nan?|null|\\W*");
        return plain
                && !afterData
                && firstValue(names) < 0
                && (valueColumn < 0 || row + 2 >= firstData())
            ? 1
            : 0;
      }
      boolean expected = names.stream().anyMatch(hints::expects);
      boolean lastBeforeData = row + 1 == dataStart;
      // A row with values is a header only if they are column numbers, as in `time,1,2,3`. It must
      // also have an expected name, be as wide as the data, and lie directly above it.
      boolean hasNumberedColumns =
          expected
              && lastBeforeData
              && cells.size() == rowCells
              && names.stream().allMatch(name -> name.matches("\\d+") || !isValue(name));
      if (firstValue(names) >= 0) {
        return hasNumberedColumns ? 1 : 0;
      }
      // A header spans at least two columns, and more than half of the data's. It may be narrower
      // than half if it is directly above the data, and has an expected name and a measurement.
      boolean wideEnough =
          filledWidth(cells) >= 2
              && (cells.size() * 2 > filledCells
                  || (expected && lastBeforeData && names.stream().anyMatch(hints::isMeasurement)));
      // Without an expected name, the row must be as wide as the data or directly above it, and not
      // a comment such as `# rate: 1`. If data rows start with a value, it must precede them all.
      boolean fits =
          expected
              || (filledCells > 1
                  && (cells.size() == rowCells || lastBeforeData)
                  && !rows.get(row).text().matches("#.*[:=].*")
                  && !(afterData && valueColumn == 0));
      return wideEnough && fits
          ? Math.min(names.size(), filledCells) + (expected ? 1 << 20 : 1)
          : 0;
    }

    /// Whether a row holds units for the column names above it, or is just a rule of `-` or `=`
    /// characters.
    boolean isUnits(int row) {
      if (row == 0 || row >= rows.size()) {
        return false;
      }
      List<String> cells = rows.get(row).cells();
      // Such a row has no values and no expected column names. An expected name doesn't count if it
      // could be a unit too: the hints know it as one, or it contains `_` or `/`.
      return firstValue(cells) < 0
          && cells.stream()
              .noneMatch(cell ->
                  hints.expects(cell) && !hints.isUnit(cell) && !cell.matches("(?i).*[_/].*"))
          && (cells.stream().allMatch(cell -> cell.matches("[-=]*"))
              || cells.stream().anyMatch(hints::isUnit));
    }

    /// Whether a row is an earlier header of the same table. A recorder writes a header each time
    /// it starts, and the first may have fewer names.
    ///
    /// The row must have several names and no values. The next row, not counting a row of units,
    /// must have values. The row must also resemble the `later` header, in one of two ways:
    ///
    /// - Most of its names occur in the later header.
    /// - Both start with the same name, and the next row's first value is in `valueColumn`.
    private boolean isEarlierHeader(int row, List<String> later) {
      List<String> names = names(rows.get(row));
      Set<String> keys = later.stream().map(hints::key).collect(Collectors.toSet());
      long shared =
          names.stream().filter(name -> !name.isEmpty() && keys.contains(hints.key(name))).count();
      List<String> next =
          rows.get(row + (isUnits(row + 1) && row + 2 < rows.size() ? 2 : 1)).cells();
      boolean alike =
          shared * 2 > filledWidth(names)
              || (shared > 0
                  && names.getFirst().equals(later.getFirst())
                  && firstValue(next) == valueColumn);
      return alike && filledWidth(names) > 1 && firstValue(names) < 0 && firstValue(next) >= 0;
    }

    /// Whether a row consists of column numbers, such as `0,1,2` or `,0`, which programs write as
    /// the header of unnamed columns.
    private static boolean isColumnNumbers(List<String> cells) {
      // At least three numbers are needed, or just one after an empty first cell.
      int first = cells.getFirst().isEmpty() ? 1 : 0;
      return cells.size() + first > 2
          && IntStream.range(first, cells.size())
              .allMatch(i -> cells.get(i).equals(Integer.toString(i - first)));
    }
  }
}
