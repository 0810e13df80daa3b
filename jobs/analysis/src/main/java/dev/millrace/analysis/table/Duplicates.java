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

/// Removes duplicate and conflicting rows from sorted readings, while keeping rows that complement
/// each other. Not thread-safe.
///
/// For example, these rows have the same key (series and time):
///
/// ```
/// pulse  SpO2
/// 72           kept
/// 72           a duplicate, because it adds nothing
/// 72     97    kept, but only with the SpO2 value that it adds
/// 80     97    a conflict, because it contradicts a kept value
/// ```
///
/// Depending on the template, a conflict is either reported and set aside, or fails the recording.
final class Duplicates implements ExternalSort.Sink {
  /// The number of different texts to remember for one key. Once that many have been seen, further
  /// rows with that key are kept without being checked for duplicates.
  private static final int MAX_TEXTS = 1000;

  private final String file;
  private final Layout layout;
  private final TimeWriter timeWriter;
  private final RowChangeLog changeLog;
  private final boolean conflictFails;
  private final ExternalSort.Sink downstream;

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
      ExternalSort.Sink downstream) {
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
    if (!layout.header().isWide() && row.cells().state(0) == State.TEXT) {
      addText(row, earlier);
      return;
    }
    if (keptCellsByField.isEmpty()) {
      earlier.cells().list().forEach(cell -> keptCellsByField.put(cell.field(), cell));
    }
    List<Cell> added = new ArrayList<>();
    for (Cell cell : row.cells().list()) {
      Cell before = keptCellsByField.get(cell.field());
      if (notCompared.contains(cell.field())) {
        continue;
      }
      // A cell adds something if its field has no cell yet, or if the cell is usable (`kept()`) and
      // the earlier one isn't. It is a conflict if it differs from a usable value, unless it is
      // just missing. The first row may have several numbers in one field, and a cell that matches
      // any of them isn't a conflict.
      if (before == null || (cell.state().kept() && !before.state().kept())) {
        added.add(cell);
      } else if (cell.state() != State.MISSING
          && before.state().kept()
          && !cell.equals(before)
          && !earlier.cells().list().contains(cell)) {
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
          "",
          "only the values that line " + earlier.line() + " lacks are kept",
          text(row));
    }
    added.forEach(cell -> keptCellsByField.put(cell.field(), cell));
    downstream.add(
        new Reading(row.series(), row.stretch(), row.micros(), row.line(), Cells.of(added)));
  }

  /// Passes on a block of evenly spaced rows unchecked. The sort guarantees that no other row of
  /// the same person has the same time as one of them.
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
      // The report must mention any abnormal values that are lost with this row.
      List<Cell> lost =
          row.cells().list().stream()
              .filter(cell -> !cell.equals(keptCellsByField.get(cell.field())))
              .toList();
      changeLog.inspector.add(
          row.line(), List.of(new RejectedRowInspector.Guess(row.person(), Cells.of(lost))));
    }
  }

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
