package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.RowClock;
import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.ecg.EcgProbe;
import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.base.ShellWords;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.Table;
import dev.millrace.tables.TimeFormat;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the columns of a table from which heartbeats can be derived: the leads of an ECG or, if
/// there are none, a column of RR intervals (the times between beats). This is one step in
/// detecting a table's `Layout`.
///
/// The template (the user's analysis settings) may specify an analysis method. The method `VITALS`
/// turns the search off. Any other method needs heartbeats, so a table from which none can be
/// derived is rejected. If the template specifies no method, heartbeats are optional.
///
/// @param scan the table's header, first rows and column statistics
/// @param timing the table's clock and sampling rate
/// @param warnings receives any guesses that were made, and the reasons why a column was not used
record BeatSourceColumns(TableScan scan, Timing timing, Consumer<Warning> warnings) {
  /// How much of a column's beginning is *probed*, that is, tested for an ECG waveform.
  private static final int PROBE_SECONDS = 20;

  private static final int MAX_PROBE_SAMPLES = 100_000;
  private static final int MAX_PROBED_COLUMNS = 12;

  /// The minimum number of rows for a table to be read as a list of heartbeat times.
  private static final int MIN_BEATS = 8;

  /// Matches a cell that could be a beat's annotation: a code of up to three characters, such as
  /// `N`, or one of these words.
  private static final Pattern BEAT_LABEL = Pattern.compile("(?i).{0,3}|normal|sinus|beat");

  /// Returns the lead or interval columns, as a map from column index to the way the column is
  /// used.
  Map<Integer, Field.Use> find(Runnable checkCancelled) throws IOException {
    Template template = scan.template();
    if (template.method().equals(Optional.of(Template.Method.VITALS))) {
      return Map.of();
    }
    Map<Integer, Field.Use> uses = new HashMap<>();
    if (timing.sampling().perSecond() >= EcgAnalysis.MIN_HERTZ) {
      leads(checkCancelled).forEach(column -> uses.put(column, Field.Use.LEAD));
    } else {
      // The sampling rate is too low to find beats in a waveform. Warn if a column is named like a
      // lead, but only if the table has more than two rows per second.
      scan.numericColumns().stream()
          .map(scan::bestName)
          .filter(name -> LeadNames.isLead(name) && timing.sampling().perSecond() > 2)
          .findFirst()
          .ifPresent(name ->
              warnings.accept(
                  Warning.other(
                      "no beats are searched in %s, which has fewer than 50 samples per second"
                          .formatted(name))));
    }
    // Without any leads, fall back on the first column of RR intervals that covers every beat.
    if (uses.isEmpty()) {
      scan.rrIntervalCandidates().stream()
          .filter(this::hasOneIntervalPerBeat)
          .findFirst()
          .ifPresent(column ->
              uses.put(
                  column,
                  scan.intervalUnit(column).orElseThrow() == TimeFormat.SECONDS
                      ? Field.Use.SECOND_INTERVALS
                      : Field.Use.MILLISECOND_INTERVALS));
    }
    if (uses.isEmpty() && template.method().isPresent() && !rowsAreBeats()) {
      throw new UnreadableTableException(
          scan.file(),
          "no column has a lead of an ECG with 50 or more samples per second",
          "name it with --answer algorithm.lead=NAME, or use the template 'vitals'");
    }
    return uses;
  }

  /// Whether the table is a list of heartbeat times: its rows have no measurements, and are spaced
  /// like heartbeats.
  ///
  /// For example, rows at 0, 0.81, 1.65 and 2.44 seconds are spaced like heartbeats. Rows at 0, 1,
  /// 2 and 3 seconds are too regular, and are taken to come from a data logger.
  boolean rowsAreBeats() {
    List<Long> times = timing.micros();
    // The table must be in wide format (a column per measurement, not a row). Apart from the time,
    // its columns may hold only beat annotations, not numbers.
    if (!scan.header().isWide()
        || !scan.numericColumns().isEmpty()
        || times.size() < MIN_BEATS
        || scan.template().method().equals(Optional.of(Template.Method.VITALS))
        || !scan.measurementColumns().stream()
            .allMatch(i -> scan.sample().mostCellsMatch(i, BEAT_LABEL.asMatchPredicate()))) {
      return false;
    }
    // The times between rows that could be heartbeat intervals: 0.2 to 4 seconds.
    long[] steps =
        IntStream.range(1, times.size())
            .mapToLong(i -> times.get(i) - times.get(i - 1))
            .filter(step -> step >= 200_000 && step <= 4_000_000)
            .toArray();
    // More than 80% of the rows must be spaced like that. At least one step must also not be a
    // multiple of half a second, which rules out a data logger.
    boolean beats =
        steps.length > 0.8 * times.size()
            && Arrays.stream(steps).anyMatch(step -> step % 500_000 != 0);
    if (beats) {
      warnings.accept(
          new Warning(
              Warning.INFERRED,
              "the table is read as the times of heartbeats" + Report.INFERRED_BY_VALUES_PHRASE));
    }
    return beats;
  }

  /// Returns the columns that hold ECG leads. If the template specifies a lead, only that column is
  /// used. Otherwise, the first of these rules that finds a column applies:
  ///
  /// 1. The columns that are named like leads.
  /// 2. The table's only numeric column, if the template specifies a method that needs heartbeats.
  /// 3. The generically named columns, such as `ch1`, whose values look like an ECG waveform.
  private List<Integer> leads(Runnable checkCancelled) throws IOException {
    Template template = scan.template();
    List<Integer> numeric = scan.numericColumns();
    List<Integer> leads =
        numeric.stream()
            .filter(i ->
                template
                    .lead()
                    .map(scan.sample().heading(i)::hasName)
                    .orElseGet(() ->
                        LeadNames.isLead(scan.bestName(i))
                            || (template.method().isPresent() && numeric.size() == 1)))
            .toList();
    // A candidate has a generic name or a unit of voltage (such as `mv`), or is the only numeric
    // column. Rule 3 tests only the generically named candidates. If no lead is found, the final
    // warning suggests the first candidate of any kind.
    List<Integer> candidates =
        numeric.stream()
            .filter(i ->
                scan.sample().heading(i).hasGenericName()
                    || scan.sample()
                        .heading(i)
                        .unit()
                        .flatMap(Units::canonical)
                        .orElse("")
                        .endsWith("v")
                    || numeric.size() == 1)
            .limit(MAX_PROBED_COLUMNS)
            .toList();
    if (leads.isEmpty() && template.lead().isEmpty()) {
      leads =
          columnsThatLookLikeEcg(
              candidates.stream().filter(i -> scan.sample().heading(i).hasGenericName()).toList(),
              checkCancelled);
      leads.forEach(i ->
          warnings.accept(
              Warning.inferred(
                  name(i),
                  "%s is read as a lead of an ECG%s: --answer algorithm.name=vitals says otherwise"
                      .formatted(name(i), Report.INFERRED_BY_VALUES_PHRASE))));
    }
    if (leads.isEmpty() && !numeric.isEmpty()) {
      warnings.accept(
          Warning.other(
              "no column is known as a lead of an ECG: to find beats, name one, as in --answer "
                  + ShellWords.quoted(
                      "algorithm.lead="
                          + name((candidates.isEmpty() ? numeric : candidates).getFirst()))));
    }
    return leads;
  }

  private String name(int column) {
    return scan.header().names().get(column);
  }

  /// Reads the first `PROBE_SECONDS` of the given columns, and returns those with an ECG waveform.
  private List<Integer> columnsThatLookLikeEcg(List<Integer> columns, Runnable checkCancelled)
      throws IOException {
    double rate = timing.sampling().perSecond();
    int rowsLeft = columns.isEmpty() ? 0 : (int) Math.min(MAX_PROBE_SAMPLES, PROBE_SECONDS * rate);
    List<DoubleStream.Builder> samples = columns.stream().map(_ -> DoubleStream.builder()).toList();
    try (Table.Cursor cursor = scan.table().open(checkCancelled)) {
      for (Table.Row row; rowsLeft-- > 0 && (row = cursor.next()) != null; ) {
        List<String> cells = row.cells();
        for (int i = 0; cells != null && i < columns.size(); i++) {
          samples.get(i).add(Numbers.parse(cells.get(columns.get(i)), timing.clock().mark()));
        }
      }
    }
    return IntStream.range(0, columns.size())
        .filter(i -> EcgProbe.looksLikeEcg(samples.get(i).build().toArray(), rate))
        .mapToObj(columns::get)
        .toList();
  }

  /// Adds up the intervals in a cell. A chest strap writes all intervals of one second into a
  /// single cell.
  private static double sumIntervals(String cell) {
    List<String> several = Field.numbers(cell);
    return (several.isEmpty() ? Stream.of(cell) : several.stream())
        .mapToDouble(number -> Numbers.parse(number.replace(',', '.'), '.'))
        .sum();
  }

  /// Whether a column has exactly one RR interval per beat. A monitor may instead write its latest
  /// interval every second, which misses some beats and repeats others. The column is accepted in
  /// any of three cases:
  ///
  /// 1. The times of the rows were themselves computed from the intervals.
  /// 2. There is a row per beat: over a third of the intervals equal the time since the previous
  ///    row, to within 2 ms. To rule out a coincidence, the column must also be named like RR
  ///    intervals, or the rows must have at least three different spacings.
  /// 3. No time is missing: the column is named like RR intervals, and they add up to the elapsed
  ///    time to within 10%. To rule out a monitor that writes once a second, the rows must also be
  ///    unevenly spaced, or some cells must hold several intervals.
  private boolean hasOneIntervalPerBeat(int column) {
    double unit = scan.intervalUnit(column).orElseThrow().unitMicros();
    double[] values =
        scan.sample().cells(column).mapToDouble(BeatSourceColumns::sumIntervals).toArray();
    // The rows that have both an interval and a valid time.
    int[] rows =
        IntStream.range(0, values.length)
            .filter(i -> values[i] > 0 && timing.micros().get(i) != DateText.NONE)
            .toArray();
    // Compare each row's interval with its `step`, the time since the previous row. `steps` holds
    // the distinct steps, so having several means that the rows are unevenly spaced. A step of 5
    // seconds or more, or a negative one, is left out of `steps` and of both totals.
    Set<Long> steps = new HashSet<>();
    double intervalSumMicros = 0;
    double elapsedMicros = 0;
    int exactMatches = 0;
    for (int i = 1; i < rows.length; i++) {
      long step = timing.micros().get(rows[i]) - timing.micros().get(rows[i - 1]);
      double interval = values[rows[i]] * unit;
      exactMatches += Math.abs(step - interval) <= 2000 ? 1 : 0;
      if (step >= 0 && step < 5e6) {
        steps.add(step);
        intervalSumMicros += interval;
        elapsedMicros += step;
      }
    }
    boolean namedAsIntervals = scan.isNamedAsRrIntervals(column);
    // The three alternatives are cases 1 to 3 above.
    if (timing.clock().basis() == RowClock.Basis.INTERVALS
        || (exactMatches * 3 > rows.length && (namedAsIntervals || steps.size() > 2))
        || (namedAsIntervals
            && (steps.size() > 1
                || scan.sample().cells(column).anyMatch(cell -> Field.numbers(cell).size() > 1))
            && Math.abs(intervalSumMicros - elapsedMicros) < 0.1 * elapsedMicros)) {
      return true;
    }
    if (namedAsIntervals) {
      warnings.accept(
          Warning.other(
              name(column)
                  + " gives no variability, because its intervals do not add up to the times: if it has each beat, add --answer clock.rate=beats"));
    }
    return false;
  }
}
