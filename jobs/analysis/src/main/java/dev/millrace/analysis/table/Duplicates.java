package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.TimeWriter;
import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.Cells.Cell;
import dev.millrace.analysis.vitals.Cells.State;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Removes duplicate and conflicting rows from a table of vital signs, while keeping rows that
/// complement each other. It receives the rows (readings) in sorted order, and passes those that it
/// keeps to `downstream`. Not thread-safe.
///
/// Rows are compared only if they have the same *key*: the same series (such as one person's
/// measurements) and the same time. For example, these rows all have one key:
///
/// ```
/// pulse  SpO2
/// 72           kept
/// 72           a duplicate, because it adds nothing
/// 72     97    kept, but only with the SpO2 value that it adds
/// 80     97    a conflict, because it contradicts a kept value
/// ```
///
/// The analysis template (the user's settings) decides through `conflictFails` whether a conflict
/// fails the whole analysis. Otherwise the conflicting row is logged and dropped.
final class Duplicates implements ReadingSort.Sink {
  /// The number of different texts to remember for one key. Once that many have been seen, further
  /// rows with that key are kept without being checked for duplicates.
  private static final int MAX_TEXTS = 1000;

  private final String file;
  private final Layout layout;
  private final TimeWriter timeWriter;
  private final RowChangeLog changeLog;
  private final boolean conflictFails;
  private final ReadingSort.Sink downstream;

  /// The fields that hold row numbers, which differ even between duplicate rows.
  private final Set<Integer> notCompared = new HashSet<>();

  // The state of the current key: the cells kept so far, the line on which each text first
  // appeared, and the first row.
  private final Map<Integer, Cell> keptCellsByField = new HashMap<>();
  private final Map<String, Long> lineOfText = new HashMap<>();
  private @Nullable Reading firstRowOfKey;

  Duplicates(
      Layout layout,
      TimeWriter timeWriter,
      RowChangeLog changeLog,
      boolean conflictFails,
      ReadingSort.Sink downstream) {
    this.file = layout.table().file();
    this.layout = layout;
    this.timeWriter = timeWriter;
    this.changeLog = changeLog;
    this.conflictFails = conflictFails;
    this.downstream = downstream;
    IntStream.of(layout.fields().indexesWhere(field -> field.use() == Field.Use.ROW_NUMBER))
        .forEach(notCompared::add);
  }

  @Override
  public void add(Reading row) throws IOException {
    Reading earlier = firstRowOfKey;
    if (earlier == null || !earlier.hasSameSeriesAndTime(row)) {
      beginNewKey(row);
      return;
    }
    // A "wide" table has one column per vital sign. Any other table has one row per measurement,
    // with the measured value in cell 0.
    if (!layout.header().isWide() && row.cells().state(0) == State.TEXT) {
      addText(row, earlier);
      return;
    }
    // Most keys have only one row, so the first row's cells are indexed only when a second arrives.
    if (keptCellsByField.isEmpty()) {
      earlier.cells().list().forEach(cell -> keptCellsByField.put(cell.field(), cell));
    }
    List<Cell> added = new ArrayList<>();
    for (Cell cell : row.cells().list()) {
      Cell before = keptCellsByField.get(cell.field());
      if (notCompared.contains(cell.field())) {
        continue;
      }
      // `state().kept()` means that a cell has a usable value, and isn't missing or invalid.
      if (before == null || (cell.state().kept() && !before.state().kept())) {
        // The cell fills an empty field, or replaces an unusable value with a usable one.
        added.add(cell);
      } else if (cell.state() != State.MISSING
          && before.state().kept()
          && !cell.equals(before)
          && !earlier.cells().list().contains(cell)) {
        // The cell contradicts a usable value. The last test is needed because the first row may
        // have several numbers in one field, and matching any of them is enough.
        handleConflict(row, earlier);
        return;
      }
    }
    if (added.isEmpty()) {
      addDuplicate(row, earlier.line());
      return;
    }
    if (added.size() < row.cells().list().size()) {
      changeLog.logChange(
          row.line(),
          /* column= */ "",
          "only the values that line " + earlier.line() + " lacks are kept",
          text(row));
    }
    added.forEach(cell -> keptCellsByField.put(cell.field(), cell));
    downstream.add(
        new Reading(row.series(), row.stretch(), row.micros(), row.line(), Cells.of(added)));
  }

  /// Passes on the block of evenly spaced rows that follows `head`. They need no check, because the
  /// sort guarantees that no other row of the same person has the same time as one of them.
  @Override
  public void addFollowing(Reading head, EvenRows rows) throws IOException {
    downstream.addFollowing(head, rows);
  }

  /// Adds a text value in a table with one row per measurement. A measurement may have several
  /// different texts at the same time, such as a list of ticked boxes, so only identical texts are
  /// duplicates.
  private void addText(Reading row, Reading earlier) throws IOException {
    lineOfText.put(earlier.cells().text(0), earlier.line());
    Long duplicatedLine =
        lineOfText.size() < MAX_TEXTS
            ? lineOfText.putIfAbsent(row.cells().text(0), row.line())
            : null;
    if (duplicatedLine == null) {
      downstream.add(row);
    } else {
      addDuplicate(row, duplicatedLine);
    }
  }

  /// Keeps a waveform sample, even if it has the same time as the previous one.
  void addSample(Reading row) throws IOException {
    if (firstRowOfKey != null && firstRowOfKey.hasSameSeriesAndTime(row)) {
      changeLog.countForWarning(
          "samples with the time of the one before are kept in the order of the file",
          row.line(),
          timeWriter.write(row.micros()));
    }
    beginNewKey(row);
  }

  /// Logs that `row` is dropped as a duplicate of the row on line `equalLine`.
  void addDuplicate(Reading row, long equalLine) throws IOException {
    changeLog.logDuplicate(row.line(), equalLine, text(row));
  }

  /// Returns the cells that are compared to decide whether two rows are duplicates.
  List<Cell> comparedCells(Reading row) {
    return row.cells().list().stream().filter(cell -> !notCompared.contains(cell.field())).toList();
  }

  private void beginNewKey(Reading row) throws IOException {
    firstRowOfKey = row;
    keptCellsByField.clear();
    lineOfText.clear();
    downstream.add(row);
  }

  private void handleConflict(Reading row, Reading earlier) throws IOException {
    if (conflictFails) {
      throw new UnreadableTableException(
          file,
          "lines " + earlier.line() + " and " + row.line() + " have the same key and other values",
          "correct one, or change duplicates.conflict in the template");
    } else {
      changeLog.logConflict(row.line(), earlier.line(), text(row));
      // The report must mention any abnormal values that are lost with this row, so the inspector
      // checks them. It takes a list of possible readings (guesses) of a row. Here there is one.
      List<Cell> lost =
          row.cells().list().stream()
              .filter(cell -> !cell.equals(keptCellsByField.get(cell.field())))
              .toList();
      changeLog.inspector.add(
          row.line(), List.of(new RejectedRowInspector.Guess(row.person(), Cells.of(lost))));
    }
  }

  /// Describes a row for the change log: its time, its series, and `column=value` for each cell.
  private String text(Reading row) {
    List<String> parts = new ArrayList<>(List.of(timeWriter.write(row.micros())));
    parts.addAll(row.labels());
    row.cells()
        .list()
        .forEach(
            cell -> parts.add(layout.fields().column(cell.field()).name() + "=" + cell.written()));
    return String.join(", ", parts);
  }
}
