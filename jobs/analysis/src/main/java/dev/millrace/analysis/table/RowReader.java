package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.TimeParser;
import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.layout.Header;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.layout.MissingCodes;
import dev.millrace.analysis.layout.TimeColumns;
import dev.millrace.analysis.layout.Timing;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.tables.DateText;
import dev.millrace.tables.PlainCells;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Table;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the rows of a table and validates them against the template (the analysis settings),
/// doing only the checks that don't depend on other rows. Thread-safe.
///
/// Each row belongs to a *series*, which is identified by its labels: the cells of its person and
/// key columns. In a table with one row per measurement, the channel (the measurement's name, such
/// as `HR`) is a label too. A *wide* table has one column per vital sign instead.
///
/// As a fast path, [EvenRowScanner] reads a sequence of evenly spaced rows as one block.
final class RowReader {
  /// Longer rows are rejected.
  private static final int MAX_CHARS = 200_000;

  /// Limits the number of interpretations that [#guesses] tries.
  private static final int MAX_GUESSES = 32;

  /// After 16 consecutive failures of the fast path, it is tried on only every 16th row, until it
  /// succeeds again.
  private static final int SCAN_BACKOFF = 16;

  /// The result of reading a row.
  sealed interface Outcome {}

  /// A row that passed all checks.
  ///
  /// @param line the row's line number in the file
  /// @param stamp the row's time, in the encoding of [TimeParser]
  record Valid(long line, String text, Reading.Series series, long stamp, Cells cells)
      implements Outcome {}

  /// A valid row, together with the block of evenly spaced rows that follows it. The block is
  /// always followed by another valid row, one time step later.
  ///
  /// @param rows the unparsed rows of `following`, in case they must be read one by one
  record Continued(Valid first, EvenRows following, List<Table.Row> rows) implements Outcome {}

  record Rejected(Table.Row row, String reason) implements Outcome {}

  record TitleOrHeader(Rows.Line line) implements Outcome {}

  private final Header header;

  /// The table's fields. A *field* is one quantity that is read from a data column or, in a table
  /// with one row per measurement, from the rows of one channel.
  private final Fields fields;

  private final TimeColumns time;
  private final TimeParser parser;

  /// The indexes of the person and key columns.
  private final int[] labelColumns;

  /// The indexes of the data columns: those without a role such as time or person.
  private final int[] columns;

  private final char decimalMark;

  /// Whether the time is in one column of its own, and evenly spaced texts in it always mean evenly
  /// spaced times. The fast path requires this.
  private final boolean linearClock;

  /// The readers for each entry of `columns`, one per field. A blood pressure column such as
  /// `120/80` has several fields.
  private final CellReader[][] columnReaders;

  // In a table with one row per measurement, an item is a measurement's name and unit as written.
  // These maps give each item's readers and the name of its channel.
  private final Map<Header.Item, CellReader[]> itemReaders = new HashMap<>();
  private final Map<Header.Item, String> channels = new HashMap<>();

  RowReader(Layout layout) {
    Timing timing = layout.timing().orElseThrow();
    this.header = layout.header();
    this.fields = layout.fields();
    this.time = timing.columns();
    this.parser = new TimeParser(timing.clock());
    this.labelColumns =
        Stream.concat(header.person().stream(), header.key().stream())
            .mapToInt(column -> column)
            .toArray();
    this.columns = fields.ofColumns().keySet().stream().mapToInt(column -> column).toArray();
    this.decimalMark = timing.clock().mark();
    this.linearClock =
        parser.isLinear()
            && time.columns().size() == 1
            && !fields.ofColumns().containsKey(time.columns().getFirst());
    var missing = new MissingCodes(layout.template());
    // Creates one reader for each of the given fields.
    Function<List<Integer>, CellReader[]> readers =
        fieldIndexes ->
            fieldIndexes.stream()
                .map(field ->
                    new CellReader(
                        field,
                        layout.fields().all().get(field),
                        /* isMeasurementItem= */ !layout.header().isWide(),
                        missing,
                        timing.clock().mark()))
                .toArray(CellReader[]::new);
    this.columnReaders =
        fields.ofColumns().values().stream().map(readers).toArray(CellReader[][]::new);
    fields
        .ofItems()
        .forEach((item, fieldIndexes) -> {
          itemReaders.put(item, readers.apply(fieldIndexes));
          // An item with one field is named after that field, so that two spellings of the same
          // vital sign share a channel. An item with several fields keeps its own name.
          channels.put(
              item,
              fieldIndexes.size() > 1
                  ? item.name()
                  : fields.column(fieldIndexes.getFirst()).name());
        });
  }

  /// Parses and validates rows.
  ///
  /// @param allowBlocks whether evenly spaced rows may be returned as one [Continued] block
  List<Outcome> read(List<Table.Row> rows, boolean allowBlocks) {
    EvenRowScanner scanner = allowBlocks && linearClock && header.isWide() ? scanner() : null;
    List<Outcome> outcomes = new ArrayList<>();
    Reading.Series last = null;
    // The number of valid rows since the fast path last found a block (see `SCAN_BACKOFF`).
    int misses = 0;
    for (int i = 0; i < rows.size(); ) {
      Table.Row row = rows.get(i);
      Outcome outcome = row.isData() ? read(row, last) : new TitleOrHeader(row.line());
      int end = i + 1;
      if (outcome instanceof Valid valid) {
        last = valid.series();
        EvenRows following =
            scanner != null && (++misses < SCAN_BACKOFF || misses % SCAN_BACKOFF == 0)
                ? scanner.scan(rows, i, valid)
                : null;
        if (following != null) {
          misses = 0;
          end += following.count();
          outcome = new Continued(valid, following, rows.subList(i + 1, end));
        }
      }
      outcomes.add(outcome);
      i = end;
    }
    return outcomes;
  }

  /// Creates the fast path's scanner. It gets a reader for each data column that has exactly one
  /// field, and null for every other column.
  private EvenRowScanner scanner() {
    @Nullable CellReader[] readers = new CellReader[header.names().size()];
    for (int i = 0; i < columns.length; i++) {
      readers[columns[i]] = columnReaders[i].length == 1 ? columnReaders[i][0] : null;
    }
    return new EvenRowScanner(parser, time.columns().getFirst(), decimalMark, readers);
  }

  /// Parses and validates one data row.
  ///
  /// @param last the series of the previous valid row, which is reused if the labels are the same
  private Outcome read(Table.Row row, Reading.@Nullable Series last) {
    Rows.Line line = row.line();
    if (line.text().length() > MAX_CHARS) {
      return new Rejected(row, "more than 200,000 characters");
    }
    List<String> texts = row.cells();
    if (texts == null) {
      return new Rejected(row, (row.tooLong() ? "more" : "fewer") + " cells than the header");
    }
    Reading.Series series = last != null && isSameSeries(last, texts) ? last : series(texts);
    if (series == null) {
      return new Rejected(row, "no person");
    }
    long stamp = parser.parse(time.text(texts));
    if (stamp == DateText.NONE) {
      return new Rejected(row, time.text(texts).isEmpty() ? "no time" : "not a valid time");
    }
    Cells cells = cells(texts);
    if (cells == null) {
      return new Rejected(row, "no channel");
    }
    // A value outside its column's range rejects the whole row only if the template says so.
    for (int i = 0; i < cells.size(); i++) {
      if (cells.state(i) == Cells.State.IMPOSSIBLE
          && fields.column(cells.field(i)).outside().equals(Optional.of(Column.Outside.REJECT))) {
        return new Rejected(row, fields.column(cells.field(i)).name() + " is outside its range");
      }
    }
    return new Valid(line.number(), line.text(), series, stamp, cells);
  }

  /// Reads one cell. With several readers, the cell is a blood pressure such as `120/80` or
  /// `120;80`, and each reader gets one part. A cell that can't be split goes to the first reader.
  private static void read(String text, CellReader[] readers, Cells into) {
    // Try the form `120/80` first, and then a list such as `120;80`. An empty list means no match.
    List<String> parts = readers.length == 1 ? List.of() : Field.pressures(text);
    parts = readers.length > 1 && parts.isEmpty() ? Field.numbers(text) : parts;
    if (parts.isEmpty()) {
      readers[0].read(text, into);
    }
    for (int i = 0; i < Math.min(parts.size(), readers.length); i++) {
      readers[i].read(parts.get(i), into);
    }
  }

  /// Returns the parsed cells of a row. In a table with one row per measurement, returns null if
  /// the measurement's name is not known.
  private @Nullable Cells cells(List<String> texts) {
    var cells = new Cells(Math.min(columns.length, 64));
    if (!header.isWide()) {
      CellReader[] item = itemReaders.get(header.item(texts));
      if (item == null) {
        return null;
      }
      read(texts.get(header.value()), item, cells);
    }
    for (int i = 0; i < columns.length; i++) {
      // Fast path: a plain number is read without creating a string.
      if (columnReaders[i][0].readNumber(texts, columns[i], cells)) {
        continue;
      }
      String text = texts.get(columns[i]);
      if (!columnReaders[i][0].isEmpty(text)) {
        read(text, columnReaders[i], cells);
      }
    }
    return cells;
  }

  /// Returns the possible interpretations of a rejected row. If the row has too many or too few
  /// cells, the position of the mistake is unknown. Each interpretation tries one position, and
  /// removes the extra cells or inserts empty ones there.
  List<RejectedRowInspector.Guess> guesses(Table.Row row) {
    List<String> written = Objects.requireNonNullElse(row.cells(), row.line().cells());
    int surplus = written.size() - header.names().size();
    // The last position at which the mistake can be. With the right number of cells, there is only
    // one interpretation.
    int last = surplus == 0 ? 0 : Math.min(written.size(), header.names().size());
    List<RejectedRowInspector.Guess> guesses = new ArrayList<>();
    // Try the positions from the end of the row backwards. In a long row, take larger steps, so
    // that at most `MAX_GUESSES` are tried.
    for (int mismatchPosition = last;
        mismatchPosition >= 0;
        mismatchPosition -= 1 + last / MAX_GUESSES) {
      List<String> texts = new ArrayList<>(written);
      if (surplus > 0) {
        texts.subList(mismatchPosition, mismatchPosition + surplus).clear();
      } else {
        texts.addAll(mismatchPosition, Collections.nCopies(-surplus, ""));
      }
      Cells cells = cells(texts);
      Reading.Series series = series(texts);
      // Skip an interpretation that leaves the time column empty, because it would read the row's
      // time as a value. The first one is exempt, because it changes only the end of the row.
      if (cells != null && (mismatchPosition == last || !time.text(texts).isEmpty())) {
        guesses.add(new RejectedRowInspector.Guess(series == null ? "" : series.person(), cells));
      }
    }
    return guesses;
  }

  /// Whether a row can reuse `series` because its labels are the same. Always false in a table with
  /// one row per measurement, because the channel isn't compared here.
  private boolean isSameSeries(Reading.Series series, List<String> texts) {
    for (int i = 0; i < labelColumns.length; i++) {
      if (!PlainCells.cellEquals(texts, labelColumns[i], series.labels().get(i))) {
        return false;
      }
    }
    return header.isWide();
  }

  /// Returns the name of the person in a row, which is empty if the row names nobody.
  String person(List<String> texts) {
    Reading.Series series = series(texts);
    return series == null ? "" : series.person();
  }

  /// Returns the series of a row, or null if the row lacks its person.
  private Reading.@Nullable Series series(List<String> texts) {
    List<String> labels = new ArrayList<>(labelColumns.length + 1);
    for (int column : labelColumns) {
      labels.add(Normalizer.normalize(texts.get(column), Normalizer.Form.NFC));
    }
    if (!header.isWide()) {
      labels.add(channels.getOrDefault(header.item(texts), ""));
    }
    // The person's labels come first. The person is lacking if the table has person columns and all
    // of them are empty in this row.
    List<String> person = labels.subList(0, header.person().size());
    return !person.isEmpty() && Collections.frequency(person, "") == person.size()
        ? null
        : new Reading.Series(
            person.size() == 1 ? person.getFirst() : String.join(" / ", person), labels);
  }
}
