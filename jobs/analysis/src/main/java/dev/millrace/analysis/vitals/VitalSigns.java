package dev.millrace.analysis.vitals;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Analyses the vital signs in a table, such as heart rate and SpO2, and adds each person's
/// statistics to the report. Each sign is handled by a [SignSeries]. Not thread-safe.
///
/// The input is a sequence of rows (`Observation`s, also called *moments*), each of which holds one
/// person's values at one time. Rows must be grouped by person, because only one person's state is
/// kept at a time. A *field* is the index of a column in `Columns.all`.
public final class VitalSigns implements Algorithm {
  /// The most series in one table, where a series (or *channel*) is one sign of one person.
  private static final int MAX_SERIES = 30_000;

  /// Limits the number of charts, and also the number of series that are reported in full detail.
  private static final int MAX_CHARTS = 256;

  /// The columns of a table.
  ///
  /// @param signs the indexes of the columns to analyse as vital signs
  /// @param wide true if the table has a column for each sign, and false if it has a separate row
  ///   for each measurement
  public record Columns(List<Column> all, List<Integer> signs, boolean wide) {}

  private final List<Column> columns;
  private final int[] signs;
  private final boolean[] isVitalSign;

  /// Marks the signs for which the template sets a range of valid values. Only these are passed to
  /// `frozen`, because other columns, such as a counter, may keep changing on a faulty device.
  private final boolean[] hasRange;

  private final boolean wide;
  private final Output output;
  private final Findings findings;
  private final SignTables tables;

  /// Writes `grid.csv`, which resamples the signs to a regular time step.
  private final Grid grid;

  /// A reusable buffer for adding a range of rows in bulk, one column at a time.
  private final ColumnSlice slice = new ColumnSlice();

  /// Finds the periods in which several signs together reach a trigger level of the NEWS2 early
  /// warning score.
  private final CombinedSigns combined;

  /// Scans alarm, note and oxygen supply columns.
  private final ChartedTexts texts;

  private final @Nullable News2Table news2;

  /// The series of each field, or null if the current person has had no cell for that field yet.
  private final @Nullable SignSeries[] series;

  /// The names of the current person's chart files, by field.
  private final Map<Integer, String> chartFiles = new HashMap<>();

  /// Maps each person's name, ignoring case, spaces, `_` and `-`, to the first spelling seen.
  private final Map<String, String> spellings = new HashMap<>();

  private @Nullable String person;

  /// Detects a faulty device that keeps repeating its last values.
  private FrozenValues frozen;

  /// Tells a loose sensor from a cardiac arrest, since a monitor records 0 for both.
  private ZeroReadings zeros;

  /// The number of the current person's rows so far. It stays 0 unless the table is `wide`.
  private long moments;

  private long firstMicros;
  private long lastMicros;

  /// The greatest time in the person's rows. It exceeds `lastMicros` after the clock is set back.
  private long latestMicros;

  /// The sum of the forward time steps between the person's rows.
  private long elapsedMicros;

  /// The number of sections in the current person's recording. A new section begins each time the
  /// clock goes backwards.
  private int clockSections;

  private int seriesCount;
  private int chartCount;

  public VitalSigns(
      String file,
      Columns table,
      Template template,
      Timeline timeline,
      Output output,
      Findings findings)
      throws IOException {
    this.columns = table.all();
    this.signs = table.signs().stream().mapToInt(field -> field).toArray();
    this.isVitalSign = new boolean[columns.size()];
    table.signs().forEach(field -> isVitalSign[field] = true);
    this.hasRange = new boolean[columns.size()];
    table.signs().forEach(field -> hasRange[field] = columns.get(field).min().isPresent());
    this.frozen = new FrozenValues(columns.size());
    this.wide = table.wide();
    this.output = output;
    this.findings = findings;
    this.tables = SignTables.create(file, template, timeline, output);
    this.grid = new Grid(columns, signs, template, timeline, output);
    this.combined = new CombinedSigns(columns, tables);
    this.texts = new ChartedTexts(columns, template, timeline);
    this.zeros = new ZeroReadings(columns, tables);
    this.series = new SignSeries[columns.size()];
    boolean scored = columns.stream().anyMatch(column -> column.news2().isPresent());
    this.news2 = scored ? new News2Table(columns, template, tables, output, findings) : null;
  }

  @Override
  public void add(Observation observation) throws IOException {
    if (!observation.person().equals(person)) {
      beginPerson(observation);
    }
    clockSections += observation.micros() < lastMicros ? 1 : 0;
    elapsedMicros += Math.max(0, observation.micros() - lastMicros);
    lastMicros = observation.micros();
    latestMicros = Math.max(latestMicros, lastMicros);
    moments += wide ? 1 : 0;
    combined.advanceTo(lastMicros);
    Cells cells = observation.cells();
    for (int i = 0; i < cells.size(); i++) {
      int field = cells.field(i);
      if (!hasRange[field]) {
        texts.add(lastMicros, cells, i);
      }
      if (isVitalSign[field]) {
        SignSeries signSeries = series(observation.person(), field);
        double value = cells.value(i);
        // `number` is the cell as it was read, and `value` is NaN if data cleaning dropped it. A 0
        // is dropped as "no signal", and passing that NaN to `combined` cancels the sign's NEWS2
        // points. But while the score stays at a trigger level (an *episode*), the 0 may be a real
        // reading, so nothing is passed and the points are kept.
        boolean droppedZero = Double.isNaN(value) && cells.number(i) == 0;
        if (!droppedZero || !combined.isInEpisode()) {
          combined.add(field, value);
        }
        if (droppedZero || !Double.isNaN(value)) {
          zeros.add(field, lastMicros, droppedZero ? 0 : value);
        }
        if (!Double.isNaN(value)) {
          grid.add(observation, field, value);
          if (hasRange[field]) {
            frozen.add(field, observation.micros(), value);
          }
          if (signSeries.lacksChart()) {
            signSeries.setChart(chart(field));
          }
        }
        cells.countIn(i, signSeries.counter());
        signSeries.add(moments, observation.micros(), cells, i);
      }
    }
    zeros.endMoment();
    if (news2 != null) {
      news2.add(observation);
    }
  }

  /// Adds a block of evenly spaced rows for the person called `name`. The rows are added in bulk,
  /// column by column, wherever that gives the same result as adding them one at a time. The signs
  /// share their output files, so any row that causes a window, gap or episode to be written is
  /// added on its own.
  @Override
  public void addAll(String name, EvenRows rows) throws IOException {
    for (int from = 0, count = rows.count(); from < count; ) {
      // Find the range `from` to `to` that can be added in bulk. It starts as the rest of the
      // grid's time step, and each sign may shorten it. It is empty for a new person, while a sign
      // reads 0, and if a column has no series yet or records the oxygen supply. If the range is
      // empty, add a single row.
      int to = name.equals(person) && !zeros.anyAtZero() ? grid.endOfStep(rows, from) : from;
      for (int i = 0; i < rows.width() && to > from; i++) {
        SignSeries signSeries = series[rows.field(i)];
        to =
            signSeries == null || texts.isOxygenSupply(rows.field(i))
                ? from
                : signSeries.endOfSteadyRows(moments, rows, i, from, to);
      }
      if (to > from) {
        addColumns(name, rows, from, to);
        from = to;
      } else {
        add(rows.observation(name, from++));
      }
    }
  }

  private void addColumns(String name, EvenRows rows, int from, int to) throws IOException {
    slice.selectRows(rows, from, to, tables.timeline());
    elapsedMicros += slice.lastMicros() - lastMicros;
    lastMicros = slice.lastMicros();
    latestMicros = Math.max(latestMicros, lastMicros);
    moments += slice.count;
    // An upper bound on how much these rows can raise the NEWS2 score. `combined` can skip most of
    // the rows if even that wouldn't reach a trigger level.
    int maxScoreRise = 0;
    for (int i = 0; i < rows.width(); i++) {
      int field = rows.field(i);
      slice.load(rows, from, i);
      maxScoreRise += combined.maxPointsIncrease(field, slice);
      zeros.addAll(field, slice);
      grid.addAll(field, slice);
      series(name, field).addAll(slice);
    }
    combined.addAll(rows, from, to, maxScoreRise);
    frozen.addAll(rows, from, to, hasRange);
    if (news2 != null) {
      news2.addAll(name, rows, from, to);
    }
  }

  private void beginPerson(Observation observation) throws IOException {
    finish();
    person = observation.person();
    firstMicros = observation.micros();
    lastMicros = firstMicros;
    latestMicros = firstMicros;
    elapsedMicros = 0;
    moments = 0;
    frozen = new FrozenValues(columns.size());
    zeros = new ZeroReadings(columns, tables);
    texts.clear();
    clockSections = 1;
    String other =
        spellings.putIfAbsent(
            observation.person().toLowerCase(Locale.ROOT).replaceAll("[\\s_-]", ""),
            observation.person());
    if (other != null) {
      findings.warn(
          "the names %s and %s differ only in case or spacing, and count as two persons"
              .formatted(other, person));
    }
  }

  private SignSeries series(String name, int field) {
    SignSeries signSeries = series[field];
    if (signSeries == null) {
      signSeries = new SignSeries(tables, name, columns.get(field), firstMicros);
      series[field] = signSeries;
    }
    return signSeries;
  }

  private @Nullable ChartWriter chart(int field) {
    if (++chartCount > MAX_CHARTS) {
      findings.warn(new Warning(Warning.TOO_MANY_CHARTS, Report.Chart.TOO_MANY));
      return null;
    }
    return new ChartWriter(output, chartFiles.computeIfAbsent(field, _ -> findings.chartFile()));
  }

  /// Finishes the current person, and adds their statistics to the report.
  @Override
  public void finish() throws IOException {
    String name = person;
    if (name == null) {
      return;
    }
    Map<String, Report.Sign> statistics = new LinkedHashMap<>();
    List<Report.Zeros> zeroStretches = new ArrayList<>(zeros.finish());
    long interval = 0;
    for (int field : signs) {
      Column column = columns.get(field);
      // If this person has no cell for a sign, leave it out of their statistics. A wide table still
      // reports the sign if it has a valid range (`min` is set), or if the table doesn't identify
      // people (`name` is empty).
      if (series[field] == null && (!wide || (!name.isEmpty() && column.min().isEmpty()))) {
        if (wide) {
          findings.channel(column.name(), column.unit().orElse("")).countMissing(moments);
        }
        continue;
      }
      SignSeries signSeries = series(name, field);
      statistics.put(column.name(), finish(name, field, signSeries));
      signSeries.finishZeros().ifPresent(zeroStretches::add);
      // Keep the shortest measurement interval of any sign, where 0 means unknown. The duration
      // below adds it once per clock section, so that 60 rows a second apart last 60 s, not 59.
      interval =
          interval == 0
                  || (signSeries.intervalMicros() > 0 && signSeries.intervalMicros() < interval)
              ? signSeries.intervalMicros()
              : interval;
    }
    seriesCount += Math.max(1, statistics.size());
    if (seriesCount > MAX_SERIES) {
      throw new UnreadableTableException(
          tables.file(),
          "its persons have more than 30,000 channels in all",
          "split it, or check which columns identify a person");
    }
    grid.flush();
    texts.doubt().ifPresent(text -> findings.obstacle(name, text));
    findings.addPerson(
        new Report.Person(
            name,
            statistics,
            news2 == null ? Optional.empty() : Optional.of(news2.endPerson()),
            Optional.of(tables.timeline().text().apply(firstMicros)),
            Optional.of(tables.timeline().text().apply(latestMicros)),
            Optional.of((elapsedMicros + clockSections * interval) / 1e6),
            frozen.finish(tables.timeline(), lastMicros),
            List.copyOf(zeroStretches),
            combined.endPerson(),
            texts.highestOxygenFlow(),
            texts.noteColumnsWithoutAlarm(),
            texts.alarm(),
            texts.oxygenSupplyColumns()));
    Arrays.fill(series, null);
    chartFiles.clear();
    person = null;
  }

  private Report.Sign finish(String name, int field, SignSeries signSeries) throws IOException {
    Column column = columns.get(field);
    String unit = column.unit().orElse("");
    Report.Sign sign = signSeries.finish(moments, lastMicros, seriesCount < MAX_CHARTS);
    findings.channel(column.name(), unit).add(sign.values());
    String file = chartFiles.get(field);
    if (file != null) {
      Timeline time = tables.timeline();
      findings.addChart(
          new Report.Chart(
              file,
              name,
              column.name(),
              unit,
              time.seconds(firstMicros),
              time.seconds(latestMicros),
              column.low(),
              column.high()));
    }
    return sign;
  }
}
