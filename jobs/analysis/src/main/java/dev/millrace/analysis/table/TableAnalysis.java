package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.RowClock;
import dev.millrace.analysis.clock.TimeReader;
import dev.millrace.analysis.clock.TimeWriter;
import dev.millrace.analysis.io.OrderedWork;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.layout.StatedAges;
import dev.millrace.analysis.layout.Timing;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.ArterialWave;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.analysis.vitals.Timeline;
import dev.millrace.analysis.vitals.VitalSigns;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Table;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Analyses a recording that is a table, such as a CSV file. It detects what the columns mean,
/// validates and sorts the rows, removes duplicates, and passes the rows to the algorithms for
/// waveforms, heartbeat intervals and vital signs.
///
/// There are two passes. `read` parses the rows in parallel and adds them to an external sort.
/// `analyse` then takes them in sorted order. If a header later in the file adds columns
/// (`Table.MoreColumns`), the first pass starts again with all the columns.
///
/// The *template* holds the user's analysis settings. The *layout* is the table's detected
/// structure: which columns hold the time, the person and the measurements.
public final class TableAnalysis {
  /// The memory that the sort may use.
  private static final long SORT_BYTES = 8 << 20;

  /// The size, in characters, of the batch of rows that one thread parses at a time.
  private static final int BATCH_CHARS = 1 << 17;

  /// The heap overhead of a row beyond its text, in the same unit as [#BATCH_CHARS].
  private static final int ROW_CHARS = 32;

  private final String file;
  private final Layout layout;
  private final Timing timing;
  private final Output output;
  private final Findings findings;

  /// What to do when two rows are the same measurement but have different values: keep the first
  /// (the default), keep the last, or fail.
  private final Template.Conflict conflict;

  /// Logs rejected rows in `rejects.csv`, and other changes in `changes.csv`. Its `inspector` looks
  /// for abnormal values in rejected rows, so that a rejection can't hide them.
  private final RowChangeLog changeLog;

  private final RowReader reader;
  private final TimeReader timeReader;

  /// Finds the places where the recording's clock was set back.
  private final ClockSteps clockSteps;

  private ReadingSort sort;

  /// The earliest time of any valid row, in microseconds. It is `Long.MAX_VALUE` if there has been
  /// no valid row.
  private long earliest = Long.MAX_VALUE;

  /// The person in the first valid row, or null if there has been no valid row.
  private @Nullable String firstPerson;

  private boolean severalPersons;

  /// The line number of the previous row, which is used to detect empty rows.
  private long lastLine;

  /// The last valid row, in file order.
  private @Nullable Reading previous;

  /// The number of intervals between consecutive rows, not counting gaps in the recording. Together
  /// with `evenMicros`, it is used to refine the sampling rate.
  private long evenSteps;

  /// The total length of the intervals that `evenSteps` counts.
  private long evenMicros;

  private TableAnalysis(Layout layout, Output output, Findings findings) throws IOException {
    layout.requireAnalysable();
    this.file = layout.table().file();
    this.layout = layout;
    this.timing = layout.timing().orElseThrow();
    this.output = output;
    this.findings = findings;
    this.conflict =
        layout
            .template()
            .duplicates()
            .flatMap(Template.Duplicates::conflict)
            .orElse(Template.Conflict.FIRST);
    this.changeLog = new RowChangeLog(output, layout.fields());
    this.reader = new RowReader(layout);
    this.timeReader = new TimeReader(file, timing.clock());
    this.clockSteps = new ClockSteps(layout.fields(), layout.hasWaveformRate());
    this.sort = newSort();
  }

  /// Analyses a table.
  ///
  /// @param output collects the result files, and provides cancellation and parallel work
  /// @param findings collects the row counts, warnings and statistics for the report
  /// @param cleanedFile opens the output stream for `cleaned.csv` when called with that name
  /// @throws UnreadableTableException if the table can't be analysed, or has more damaged rows than
  ///   the template allows
  /// @throws AmbiguousFileException if the table is ambiguous
  public static void run(
      String file,
      Rows.Opener table,
      Template template,
      Output output,
      Findings findings,
      Function<String, OutputStream> cleanedFile)
      throws IOException {
    Layout layout =
        Layout.detect(file, table, template, Layout.Depth.COMPLETE, output::checkCancelled);
    var analysis = new TableAnalysis(layout, output, findings);
    try {
      analysis.read();
    } catch (Table.MoreColumns _) {
      analysis.sort.discard();
      output.files().keySet().removeAll(RowChangeLog.FILES);
      analysis = new TableAnalysis(layout.withAllColumns(output::checkCancelled), output, findings);
      analysis.read();
    }
    analysis.analyse(cleanedFile);
    new StatedAges(analysis.layout, findings)
        .check(analysis.reader::person, output::checkCancelled);
  }

  /// Creates an empty sort. If the last of several conflicting rows is the one to keep, later lines
  /// sort first. Successive samples that share a timestamp always stay in file order.
  private ReadingSort newSort() {
    return new ReadingSort(
        Reading.order(conflict == Template.Conflict.LAST && !samplesShareTimestamps()),
        output,
        SORT_BYTES);
  }

  /// Whether rows with the same time are successive samples instead of duplicates, as happens when
  /// the clock is coarser than the sampling rate. This is assumed for waveforms and for RR
  /// intervals (the times between heartbeats). With the default conflict setting, it is also
  /// assumed if more than half of the timestamps are shared by rows with different values.
  private boolean samplesShareTimestamps() {
    return layout.hasWaveformRate()
        || rrIntervalField().isPresent()
        || (conflict == Template.Conflict.FIRST && timing.sampling().shared() > 0.5);
  }

  private OptionalInt rrIntervalField() {
    return IntStream.of(layout.fields().indexesWhere(field -> field.use().isRrIntervals()))
        .findFirst();
  }

  private void read() throws IOException {

    // A *block* is a run of evenly spaced rows that is stored compactly and sorted as a unit.
    boolean allowBlocks = !samplesShareTimestamps();
    // Batches are parsed in parallel, but their outcomes reach `addToSort` in file order.
    try (Table.Cursor rows = layout.table().open(output::checkCancelled);
        OrderedWork<List<RowReader.Outcome>> work = output.inParallel(this::addToSort)) {
      while (true) {
        List<Table.Row> batch = nextBatch(rows);
        if (batch.isEmpty()) {
          break;
        }
        work.add(() -> reader.read(batch, allowBlocks));
      }
      work.finish();
    }
  }

  private static List<Table.Row> nextBatch(Table.Cursor rows) throws IOException {
    List<Table.Row> batch = new ArrayList<>(BATCH_CHARS / ROW_CHARS);
    int chars = 0;
    for (Table.Row row; chars < BATCH_CHARS && (row = rows.next()) != null; ) {
      batch.add(row);
      chars += ROW_CHARS + row.line().text().length();
    }
    return batch;
  }

  private void addToSort(List<RowReader.Outcome> outcomes) throws IOException {
    for (RowReader.Outcome outcome : outcomes) {
      switch (outcome) {
        case RowReader.Valid row -> {
          Reading reading = accept(row);
          if (reading != null) {
            sort.add(reading);
          }
        }
        case RowReader.Continued rows -> addToSort(rows);
        case RowReader.TitleOrHeader(Rows.Line line) -> {
          lastLine = line.number();
          changeLog.logChange(line.number(), "", "title or header", line.text());
        }
        case RowReader.Rejected(Table.Row row, String reason) -> {
          Rows.Line line = row.line();
          // The guesses are the possible ways to match the row's cells to the columns.
          changeLog.inspector.add(line.number(), reader.guesses(row));
          // If times come from counting rows, a rejected row still takes up one sample interval.
          timeReader.skip();
          lastLine = line.number();
          changeLog.reject(line.number(), reason, line.text());
        }
      }
    }
  }

  /// Adds a row and the block of evenly spaced rows that follows it. If possible, the block is
  /// sorted as a unit, and the counters and the time reader are advanced to its last row. Its rows
  /// are instead parsed again one by one if the first row is rejected, if their spacing counts as a
  /// gap, or if `clockSteps` needs to see each of them.
  private void addToSort(RowReader.Continued rows) throws IOException {
    Reading first = accept(rows.first());
    if (first != null) {
      EvenRows following = rows.following().shiftedToFollow(first.micros());
      if (!timing
              .sampling()
              .isGap(following.stepMicros(), timing.sampling().stepMicros(), /* rows= */ 1)
          && clockSteps.tryAddBlock(following)) {
        int count = following.count();
        previous = first.followingRow(following, count - 1);
        lastLine += count;
        evenSteps += count;
        evenMicros += count * following.stepMicros();
        // Advance the time reader to the block's last row. A stamp is a time in microseconds
        // shifted left by one bit, so the elapsed time is doubled.
        var _ =
            timeReader.read(
                rows.first().stamp() + 2L * count * following.stepMicros(),
                first.series(),
                lastLine);
        sort.add(first.withFollowing(following));
        return;
      }
      sort.add(first);
    }
    addToSort(reader.read(rows.rows(), /* allowBlocks= */ false));
  }

  /// Resolves a row's time and converts the row to a [Reading]. Returns null if the row is rejected
  /// because its time is invalid.
  ///
  /// The row's `stamp` is its time as `TimeParser` encodes it: microseconds shifted left by one
  /// bit. In a table without times (`Basis.ROWS`), the time comes from counting rows instead.
  private @Nullable Reading accept(RowReader.Valid row) throws IOException {
    long micros = timeReader.read(row.stamp(), row.series(), row.line());
    if (micros == DateText.NONE) {
      changeLog.reject(row.line(), "not a valid time", row.text());
      changeLog.inspector.add(
          row.line(), List.of(new RejectedRowInspector.Guess(row.series().person(), row.cells())));
      return null;
    }
    // Skipped line numbers after the first valid row mean empty rows. They don't advance a time
    // that comes from counting rows, so warn about them.
    if (timing.clock().basis() == RowClock.Basis.ROWS
        && firstPerson != null
        && row.line() > lastLine + 1) {
      changeLog.countForWarning("empty rows before a sample take no time", row.line(), row.text());
    }
    lastLine = row.line();
    // All rows start in stretch (section) 0. `separateClockResets` may renumber them.
    var reading = new Reading(row.series(), /* stretch= */ 0, micros, row.line(), row.cells());
    earliest = Math.min(earliest, micros);
    firstPerson = firstPerson == null ? reading.person() : firstPerson;
    severalPersons = severalPersons || !firstPerson.equals(reading.person());
    if (previous != null) {
      recordStep(previous, reading);
    }
    previous = reading;
    clockSteps.add(reading);
    return reading;
  }

  /// Counts the interval between two consecutive rows towards the sampling rate. If the interval is
  /// a gap, or the time doesn't advance, another person's rows may begin here. In that case, the
  /// analysis fails as ambiguous if a column that might identify persons changes too.
  private void recordStep(Reading before, Reading row) {
    long step = row.micros() - before.micros();
    if (step > 0 && !timing.sampling().isGap(step, timing.sampling().stepMicros(), /* rows= */ 1)) {
      evenSteps++;
      evenMicros += step;
    } else {
      layout.checkPerson(before.cells(), row.cells());
    }
  }

  private void analyse(Function<String, OutputStream> cleanedFile) throws IOException {
    layout.warnings().forEach(findings::warn);
    long damagedRows;
    try {
      if (earliest == Long.MAX_VALUE) {
        throw changeLog
            .firstReject()
            .map(first ->
                new UnreadableTableException(
                    file,
                    "it has no valid row, and " + first,
                    "see rejects.csv, and check the clock of the template"))
            .orElseGet(() ->
                new UnreadableTableException(
                    file, "it has no row after the header", "export it again"));
      }
      // A column can get rules, such as limits, from the words in its name, even though the
      // template doesn't list that name. Log each such column, so that the user can see this.
      for (Field field : layout.fields().all()) {
        if (field.hasRules() && !field.listed()) {
          changeLog.logChange(
              layout.table().start().lastLine(),
              field.column().name(),
              "known by the words of its name",
              field.source());
        }
      }
      separateClockResets();
      damagedRows =
          clean(
              layout.template().writesCleaned()
                  ? cleanedFile.apply("cleaned.csv")
                  : OutputStream.nullOutputStream());
    } finally {
      changeLog.addTo(findings);
    }
    damagedRows += findings.rejectedRows();
    double share = layout.template().damageThreshold();
    if (damagedRows > share * findings.rowsIn()) {
      throw new UnreadableTableException(
          file,
          "%s of %s rows are damaged, and the template allows a share of %s%s"
              .formatted(
                  damagedRows,
                  findings.rowsIn(),
                  CsvWriter.plain(share),
                  changeLog.firstReject().map(first -> "; " + first).orElse("")),
          "see rejects.csv and changes.csv, or raise maxDamaged");
    }
  }

  /// If the recording's clock was set back, sorts the rows again so that the sections (*stretches*)
  /// before and after the change stay separate. This is skipped if the template prefers later rows
  /// or forbids conflicts, because the template has then already defined what repeated times mean.
  private void separateClockResets() throws IOException {
    if (conflict == Template.Conflict.FIRST
        && clockSteps.detectClockChanges(sort, changeLog, timeReader.writer())) {
      ReadingSort byTime = sort;
      sort = newSort();
      byTime.finish(row -> sort.add(clockSteps.withStretchNumber(row)));
    }
  }

  /// Removes duplicates from the sorted rows, writes the rest to `cleaned`, and runs the algorithms
  /// on them. Returns the number of kept rows that are damaged, because they have something other
  /// than a number where a number is expected.
  private long clean(OutputStream cleaned) throws IOException {
    try (var kept =
        new CleanedRowSink(
            layout,
            timeReader.writer(),
            changeLog,
            output,
            algorithms(),
            samplesShareTimestamps(),
            cleaned)) {
      var duplicates =
          new Duplicates(
              layout, timeReader.writer(), changeLog, conflict == Template.Conflict.FAIL, kept);
      // If rows carry their own times and several samples share one, two equal rows may be either a
      // duplicate or two real samples. `RoundedTimes` tells which from the sampling rate.
      if (samplesShareTimestamps() && timing.clock().basis() == RowClock.Basis.TIMES) {
        var rounded =
            new RoundedTimes(
                timing.sampling(),
                layout.hasWaveformRate() && timing.sampling().steady(),
                duplicates);
        sort.finish(rounded);
        rounded.finish();
      } else {
        sort.finish(duplicates);
      }
      kept.finish();
      return kept.rowsWithNonNumbers();
    }
  }

  private List<Algorithm> algorithms() throws IOException {
    Fields fields = layout.fields();
    TimeWriter times = timeReader.writer();
    if (times.hasCalendar()) {
      findings.start(times.write(earliest));
    }
    Predicate<Field> wave = field -> field.use() == Field.Use.LEAD || field.use() == Field.Use.WAVE;
    boolean waves = fields.indexesWhere(wave).length > 0;
    // Second 0 of the charts is the earliest row if the table has calendar dates, waveforms, beat
    // times, or RR intervals with a time in each row. Any other table, such as one of vital signs
    // with elapsed seconds, keeps its own time 0.
    var timeline =
        new Timeline(
            times.hasCalendar()
                    || waves
                    || layout.hasBeatTimes()
                    || (rrIntervalField().isPresent()
                        && timing.clock().basis() == RowClock.Basis.TIMES)
                ? earliest
                : 0,
            times::write);
    List<Algorithm> algorithms = new ArrayList<>();
    if (waves) {
      algorithms.add(
          new WaveTable(
              layout,
              timing.sampling().refined(evenSteps, evenMicros),
              timeline::formatSeconds,
              output,
              findings));
    }
    if ((rrIntervalField().isPresent() || layout.hasBeatTimes()) && severalPersons) {
      findings.warn(
          "the RR intervals give no variability, because they are of several persons: save one file for each");
    } else if (rrIntervalField().isPresent()) {
      algorithms.add(
          new IntervalTable(layout, rrIntervalField().getAsInt(), timeline, output, findings));
    } else if (layout.hasBeatTimes()) {
      algorithms.add(new BeatTimes(layout.template(), timeline, output, findings));
    }
    List<Integer> vitalSignFields =
        IntStream.of(fields.indexesWhere(wave.negate().and(field -> field.column().numeric())))
            .boxed()
            .toList();
    if (!vitalSignFields.isEmpty()) {
      var columns =
          new VitalSigns.Columns(
              fields.all().stream().map(Field::column).toList(),
              vitalSignFields,
              layout.header().isWide());
      algorithms.add(new VitalSigns(file, columns, layout.template(), timeline, output, findings));
    }
    double hertz = timing.sampling().perSecond();
    if (hertz >= ArterialWave.MIN_HERTZ && !severalPersons) {
      for (int field : fields.indexesWhere(PressureColumn::isArterialPressure)) {
        algorithms.add(
            new PressureColumn(
                field,
                timeline,
                new ArterialWave(
                    fields.column(field).name(),
                    hertz,
                    timeline::formatSeconds,
                    layout.template(),
                    output,
                    findings)));
      }
    }
    return algorithms;
  }
}
