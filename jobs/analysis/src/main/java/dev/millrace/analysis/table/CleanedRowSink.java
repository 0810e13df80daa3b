package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.TimeWriter;
import dev.millrace.analysis.io.OrderedWork;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.analysis.vitals.Observation;
import dev.millrace.tables.Numbers;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The last stage of cleaning a table. It receives the sorted rows that were neither rejected nor
/// duplicates, and writes them to `cleaned.csv` if the template needs that file. It also groups
/// them into *moments* (all values of one person at one time), which it passes to the analysis
/// algorithms. If rows with the same time are successive samples, each row is a moment of its own.
/// Rows are collected into blocks, which are written and analysed in the background if the worker
/// has free task slots. Not thread-safe.
final class CleanedRowSink implements ReadingSort.Sink, AutoCloseable {
  private static final int MAX_ROWS_PER_MOMENT = 256;
  private static final int BLOCK_BYTES = 1 << 18;

  private final Fields fields;
  private final RowChangeLog changeLog;

  /// Recognises a monitor's status codes in a heart rate column, by comparing it with another one.
  private final PulseCodes pulseCodes;

  private final List<Algorithm> algorithms;
  private final boolean rowsAreSamples;
  private final boolean writesCleaned;
  private final CleanedTable cleaned;

  /// The number of rows that each person has in `cleaned.csv`. It is null unless the template has
  /// an analysis script, which runs once per person on that person's rows.
  private final @Nullable Map<String, Long> rowsByPerson;

  /// Formats blocks as CSV in parallel, and writes them to the file in order.
  private final OrderedWork<byte[]> writing;

  /// Passes one block after another to the algorithms. Each yields its number of rows.
  private final OrderedWork<Integer> computing;

  /// For each field (vital sign), the values that a monitor writes for a loose sensor. Most were
  /// dropped when the cells were parsed. See [#resolveLooseSensorCode] for the remaining ones.
  private final double[][] looseSensorCodes;

  /// The entries of the current block. An entry is either a single row, or a group of evenly spaced
  /// rows (`EvenRows`). For example, ten such rows give two entries. The first is row 1. The second
  /// is a copy of row 1 with rows 2 to 10 attached, and stands for only those nine rows.
  private List<Reading> rows = new ArrayList<>();

  private List<Moments> moments = new ArrayList<>();

  /// The index in `rows` of the first row of the moment that is still being collected.
  private int momentStart;

  private int blockBytes;
  private int rowCount;
  private long nonNumberRowCount;

  /// One or more moments for the algorithms.
  private interface Moments {
    void passTo(Algorithm algorithm) throws IOException;
  }

  /// @param rowsAreSamples whether rows with the same time are successive samples, as opposed to
  ///   parts of one moment
  /// @param file receives `cleaned.csv`
  CleanedRowSink(
      Layout layout,
      TimeWriter timeWriter,
      RowChangeLog changeLog,
      Output output,
      List<Algorithm> algorithms,
      boolean rowsAreSamples,
      OutputStream file)
      throws IOException {
    this.fields = layout.fields();
    this.changeLog = changeLog;
    this.pulseCodes = new PulseCodes(fields);
    this.algorithms = algorithms;
    this.rowsAreSamples = rowsAreSamples;
    this.writesCleaned = layout.template().writesCleaned();
    this.rowsByPerson =
        layout.template().algorithm().flatMap(Template.Algorithm::script).isPresent()
            ? output.cleanedRows()
            : null;
    this.cleaned = new CleanedTable(layout, timeWriter);

    cleaned.writeHeader(file);
    this.writing = output.inParallel(file::write);
    this.computing = output.inSequence(changeLog::countKept);
    this.looseSensorCodes =
        fields.all().stream()
            .map(field -> field.column().noSignal().stream().mapToDouble(code -> code).toArray())
            .toArray(double[][]::new);
  }

  /// The number of kept rows that have text in place of a number.
  long rowsWithNonNumbers() {
    return nonNumberRowCount;
  }

  @Override
  public void add(Reading row) throws IOException {
    // If a moment is being collected, end it unless this row belongs to it and still fits.
    if (rows.size() > momentStart
        && (rowsAreSamples
            || !row.hasSamePersonAndTime(rows.getLast())
            || rows.size() - momentStart == MAX_ROWS_PER_MOMENT)) {
      endMoment();
      if (blockBytes >= BLOCK_BYTES) {
        endBlock();
      }
    }
    append(row, /* count= */ 1);
  }

  /// Adds a group of evenly spaced rows, each a moment of its own. `first` is the row before them,
  /// which has already been passed to `add`.
  @Override
  public void addFollowing(Reading first, EvenRows following) throws IOException {
    endMoment();
    append(first.withFollowing(following), following.count());
    moments.add(algorithm -> algorithm.addAll(first.person(), following));
    momentStart = rows.size();
    if (blockBytes >= BLOCK_BYTES) {
      endBlock();
    }
  }

  /// Adds an entry that stands for `count` rows to the block.
  private void append(Reading row, int count) {
    rows.add(row);
    rowCount += count;
    if (rowsByPerson != null) {
      rowsByPerson.merge(row.person(), (long) count, Long::sum);
    }
    // A group stores the person's name once, but the CSV text repeats it in every row.
    blockBytes += row.heapBytes() + (count - 1) * row.person().length();
  }

  /// Flushes the remaining rows, and finishes the file and the algorithms. At least one row must
  /// have been added.
  void finish() throws IOException {
    endMoment();
    endBlock();
    writing.finish();
    computing.finish();
    for (Algorithm algorithm : algorithms) {
      algorithm.finish();
    }
  }

  /// Completes the current moment. Checks that compare one sensor with another are done here,
  /// because the two values may be in different rows of the moment.
  private void endMoment() throws IOException {
    for (int i = momentStart; i < rows.size(); i++) {
      pulseCodes.add(rows.get(i));
    }
    for (int i = momentStart; i < rows.size(); i++) {
      pulseCodes.dropStatusCodes(rows.get(i));
      logUnusualCells(rows.get(i));
    }
    Reading last = rows.getLast();
    var observation =
        new Observation(
            last.person(),
            last.micros(),
            momentStart + 1 == rows.size() ? last.cells() : cellsOfMoment());
    moments.add(algorithm -> algorithm.add(observation));
    momentStart = rows.size();
  }

  private Cells cellsOfMoment() {
    var all = new Cells(rows.size() - momentStart);
    for (Reading row : rows.subList(momentStart, rows.size())) {
      Cells cells = row.cells();
      for (int i = 0; i < cells.size(); i++) {
        all.add(cells.field(i), cells.state(i), cells.number(i), cells.text(i));
      }
    }
    return all;
  }

  private void endBlock() throws IOException {
    List<Reading> blockRows = rows;
    List<Moments> blockMoments = moments;
    int count = rowCount;
    computing.add(() -> {
      for (Algorithm algorithm : algorithms) {
        for (Moments some : blockMoments) {
          some.passTo(algorithm);
        }
      }
      return count;
    });
    if (writesCleaned) {
      writing.add(() -> cleaned.format(blockRows, count));
    }
    rows = new ArrayList<>(blockRows.size());
    moments = new ArrayList<>(blockMoments.size());
    momentStart = 0;
    blockBytes = 0;
    rowCount = 0;
  }

  /// Decides about the row's remaining loose-sensor codes, and logs each cell that was dropped,
  /// converted or flagged.
  private void logUnusualCells(Reading row) throws IOException {
    Cells cells = row.cells();
    boolean hasNonNumber = false;
    for (int i = 0; i < cells.size(); i++) {
      for (double code : looseSensorCodes[cells.field(i)]) {
        if (cells.value(i) == code) {
          resolveLooseSensorCode(row, i);
        }
      }
      if (cells.state(i) != Cells.State.VALUE) {
        logCell(row.line(), cells.get(i));
        hasNonNumber |= cells.state(i) == Cells.State.NOT_A_NUMBER;
      }
    }
    nonNumberRowCount += hasNonNumber ? 1 : 0;
  }

  /// Decides about a loose-sensor code that is also a possible reading. It is dropped if one of the
  /// columns listed in `noSignalWith` has no signal at the same moment. Otherwise it is kept, with
  /// a warning.
  private void resolveLooseSensorCode(Reading row, int index) {
    Column column = fields.column(row.cells().field(index));
    boolean loose =
        cellsOfMoment().list().stream()
            .filter(cell -> cell.state() == Cells.State.NO_SIGNAL)
            .map(cell -> Column.normalizeName(fields.column(cell.field()).name()))
            .anyMatch(name ->
                column.noSignalWith().stream().map(Column::normalizeName).anyMatch(name::equals));
    if (loose) {
      row.cells().setState(index, Cells.State.NO_SIGNAL);
    } else {
      changeLog.countForWarning(
          column.name() + ": kept, but may mean a loose sensor",
          row.line(),
          row.cells().get(index).written());
    }
  }

  private void logCell(long line, Cells.Cell cell) throws IOException {
    Column column = fields.column(cell.field());
    // An empty reason means that there is nothing to log. Text in a text column is logged only if
    // the NEWS2 early warning score needs that column and can't interpret the text. An inferred
    // value is either a number that was in another unit, or comes from a bound such as `<70`.
    String reason =
        switch (cell.state()) {
          case VALUE, MISSING -> "";
          case TEXT ->
              column.numeric()
                  ? "kept as text, and left out of the figures"
                  : column.news2().isPresent() && Double.isNaN(cell.number())
                      ? "not understood, so NEWS2 lacks it"
                      : "";
          case INFERRED ->
              Numbers.isNumber(cell.text())
                  ? "converted to " + column.unit().orElse("")
                  : "kept as the end of the scale";
          case FLAGGED -> "flagged, outside the range";
          case NO_SIGNAL -> "dropped, no signal";
          case IMPOSSIBLE -> "dropped, outside the range";
          case NOT_A_NUMBER -> "dropped, not a number";
          case OFF_SCALE ->
              CellReader.isAlarm(cell.text())
                  ? "dropped, an alarm of the monitor"
                  : "dropped, beyond the scale of the device";
        };
    if (!reason.isEmpty()) {
      changeLog.logValueWithWarning(
          line, column.name(), reason, cell.text().isEmpty() ? cell.written() : cell.text());
    }
  }

  @Override
  public void close() {
    computing.close();
    writing.close();
  }
}
