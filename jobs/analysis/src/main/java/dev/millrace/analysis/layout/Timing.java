package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.RowClock;
import dev.millrace.analysis.clock.SampleClock;
import dev.millrace.analysis.clock.TimeFormatDetector;
import dev.millrace.analysis.clock.TimeParser;
import dev.millrace.analysis.clock.TimeReader;
import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.DateText;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.TimeFormat;
import dev.millrace.tables.UnreadableTableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Determines how a table's rows are timed: by a time column, by a sampling rate, or by adding up
/// the intervals between heartbeats. It also holds the resulting times of the first rows.
///
/// The decision is based on a `TableScan`, which gives access to the table's first rows, to the
/// *title* lines above its header, and to the *template* (the settings that describe how to read
/// the file, such as `clock.rate`).
///
/// @param clock describes how to compute each row's time
/// @param columns the columns from which the time is read
/// @param sampling the sampling rate, as stated or as estimated from the first rows
/// @param micros the time of each of the first rows, or [DateText#NONE] for an invalid time
public record Timing(RowClock clock, TimeColumns columns, SampleClock sampling, List<Long> micros) {
  private static final Pattern WAVEFORM_NAME = Pattern.compile(".*(?:ppg|pleth|volt|wave).*");

  /// Determines the table's clock.
  ///
  /// @throws AmbiguousFileException if the file does not contain enough information
  static Timing of(TableScan scan, Consumer<String> warnings) {
    Optional<Template.Timing> stated = scan.template().clock();
    OptionalDouble rateInTitle = scan.title().perSecond();
    // The template's sampling rate takes precedence over the one in the title.
    OptionalDouble rate =
        stated
            .map(Template.Timing::perSecond)
            .filter(OptionalDouble::isPresent)
            .orElse(rateInTitle);
    TimeColumns time = scan.header().time();
    boolean hasNoTimeColumn = time.columns().isEmpty();
    boolean rowsAreBeatIntervals =
        stated.flatMap(Template.Timing::rate).equals(Optional.of(Template.BEATS));
    // Look for a column of RR intervals (times between heartbeats) whose running sum gives the time
    // of each row. It is used if the template says so. It is also used if its name suggests RR
    // intervals and the table has no time column, no rate in its title lines and no waveform.
    Optional<Integer> intervals =
        scan.rrIntervalCandidates().stream()
            .filter(i ->
                rowsAreBeatIntervals
                    || (hasNoTimeColumn
                        && rateInTitle.isEmpty()
                        && scan.isNamedAsRrIntervals(i)
                        && !hasWaveformColumn(scan)))
            .findFirst();
    if (intervals.isPresent()) {
      return timeSampleRows(
          scan,
          RowClock.Basis.INTERVALS,
          TimeColumns.of(intervals.get()),
          /* format= */ scan.intervalUnit(intervals.get()).orElseThrow().word(),
          /* rate= */ 0);
    }
    String format = hasNoTimeColumn ? TimeFormat.SAMPLES.word() : format(scan, rate, warnings);
    // In the format `SAMPLES`, a row has only a sample number, so the sampling rate must be known.
    if (format.equals(TimeFormat.SAMPLES.word())) {
      if (rate.isEmpty()) {
        throw new AmbiguousFileException(scan.file(), rateQuestion(scan));
      }
      if (rateInTitle.isPresent() && !rateInTitle.equals(rate)) {
        warnings.accept(
            "clock.rate counts, although the title says %s samples per second"
                .formatted(CsvWriter.plain(rateInTitle.getAsDouble())));
      }
    }
    return timeSampleRows(
        scan,
        hasNoTimeColumn ? RowClock.Basis.ROWS : RowClock.Basis.TIMES,
        time,
        format,
        rate.orElse(0));
  }

  /// Returns the format of the time column: the template's `clock.format` if that applies to the
  /// column's cells, and otherwise a format detected from the cells and the heading.
  private static String format(TableScan scan, OptionalDouble rate, Consumer<String> warnings) {
    TimeFormatDetector times = scan.scanner().clock();
    Heading heading = scan.sample().heading(scan.header().time().columns().getLast());
    // If the heading has no unit, strip a leading `elapsed`, `time` or `timestamp` from its name,
    // and use the rest. For example, `elapsedtimems` gives `ms`.
    String unit =
        heading
            .withUnitFromName()
            .unit()
            .orElse(
                Column.normalizeName(heading.name())
                    .replaceFirst("^(?:elapsed)?(?:time(?:stamps?|s$)?)?", ""));
    // `hr` usually means heart rate. This column was already chosen as the time because of its
    // values, so here it means hours.
    String timeUnit = unit.equals("hr") ? "h" : unit;
    Optional<String> stated =
        scan.template().clock().flatMap(Template.Timing::format).filter(times::appliesToTimes);
    stated
        .flatMap(TimeFormat::of)
        .ifPresent(format -> times.warnIfUnitContradictsHeader(format, timeUnit, warnings));
    return stated.orElseGet(() ->
        times.format(
            new TimeFormatDetector.Hints(
                timeUnit,
                TimeColumns.hasPlainName(heading),
                hasWaveformColumn(scan),
                rate,
                heading.unit().flatMap(Units::tickSeconds)),
            warnings));
  }

  /// Whether the table holds a waveform, such as an ECG. It does if the template names an ECG lead,
  /// or if a frequently changing column is named like a waveform and not like a vital sign.
  private static boolean hasWaveformColumn(TableScan scan) {
    return scan.template().lead().isPresent()
        || scan.numericColumns().stream()
            .anyMatch(i ->
                scan.scanner().column(i).changesFrequently()
                    && !scan.isNamedAsRrIntervals(i)
                    && scan.sample().heading(i).words().vitalSign().isEmpty()
                    && (LeadNames.isLead(scan.bestName(i))
                        || scan.sample().heading(i).matches(WAVEFORM_NAME)));
  }

  /// Builds the question that asks the user for the sampling rate. A waveform gets fast rates as
  /// suggestions, and any other table gets slow ones. The latter also gets the fast rates if the
  /// template knows none of its numeric columns.
  private static FormatQuestion rateQuestion(TableScan scan) {
    // A *wide* table has one column for each vital sign, so it must have a numeric column.
    if (scan.header().isWide() && scan.numericColumns().isEmpty()) {
      throw new UnreadableTableException(
          scan.file(),
          "no column has the time, and none has numbers",
          "give a table of measurements");
    }
    List<FormatQuestion.Choice> choices = new ArrayList<>();
    boolean waves = hasWaveformColumn(scan);
    if (!waves && !scan.rrIntervalCandidates().isEmpty()) {
      choices.add(
          new FormatQuestion.Choice(Template.BEATS, "each row is the interval between two beats"));
    }
    if (!waves) {
      choices.addAll(
          List.of(
              new FormatQuestion.Choice("1", "one row per second"),
              new FormatQuestion.Choice("1/60", "per minute"),
              new FormatQuestion.Choice("1/3600", "per hour")));
    }
    if (waves
        || scan.numericColumns().stream()
            .allMatch(i -> scan.template().column(scan.bestName(i)).isEmpty())) {
      Stream.of("125", "200", "250", "500", "1000")
          .forEach(rate -> choices.add(new FormatQuestion.Choice(rate, "per second")));
    }
    return new FormatQuestion(
        "clock.rate",
        "no column has the time, so the number of rows per second is needed, which may be any number",
        choices);
  }

  /// Builds the clock, computes the time of each of the first rows, and determines the sampling
  /// rate. Unless `format` says that the rows are numbered samples, the rate is estimated from the
  /// longest time series.
  ///
  /// @param rate the stated number of rows per second, or 0 if there is none
  private static Timing timeSampleRows(
      TableScan scan, RowClock.Basis basis, TimeColumns time, String format, double rate) {
    Sample sample = scan.sample();
    // The times are in UTC if a time column has a name such as `time_utc` or `GMT timestamp`.
    boolean utc =
        time.columns().stream()
            .anyMatch(i ->
                Column.normalizeName(sample.heading(i).written())
                    .matches(".*(?:utc|gmt)(?:time(?:stamp)?)?"));
    // The last argument scales times that are read as seconds, if the heading states a shorter
    // tick. For example, the unit `s/256` gives 1/256.
    var clock =
        new RowClock(
            basis,
            format,
            rate,
            scan.title().start(),
            scan.template().clock().flatMap(Template.Timing::zone),
            utc,
            scan.scanner().decimal().mark(),
            scan.scanner().clock().hasDecimalsAfterColon(),
            TimeFormat.of(format)
                .filter(named -> named.unitMicros() == 1e6 && basis == RowClock.Basis.TIMES)
                .flatMap(_ -> sample.heading(time.columns().getLast()).unit())
                .flatMap(Units::tickSeconds)
                .orElse(1.0));
    var parser = new TimeParser(clock);
    var reader = new TimeReader(scan.file(), clock);
    // A table may mix several time series, such as those of different people or channels. Group the
    // rows that have a valid time by series. `micros.size()` is the index of the current row.
    Map<List<String>, List<SampleClock.Sample>> series = new LinkedHashMap<>();
    List<Long> micros = new ArrayList<>();
    for (List<String> row : sample.rows()) {
      List<String> seriesKey = scan.header().seriesKey(row);
      micros.add(
          reader.read(parser.parse(time.text(row)), seriesKey, sample.lines().get(micros.size())));
      if (micros.getLast() != DateText.NONE) {
        series
            .computeIfAbsent(seriesKey, _ -> new ArrayList<>())
            .add(
                new SampleClock.Sample(
                    micros.getLast(), scan.measurementColumns().stream().map(row::get).toList()));
      }
    }
    SampleClock sampling =
        format.equals(TimeFormat.SAMPLES.word())
            ? new SampleClock(
                rate,
                /* stepMicros= */ Math.round(1e6 / rate),
                /* shared= */ 0,
                /* jitterMicros= */ 0)
            : SampleClock.of(
                series.values().stream()
                    .max(Comparator.comparingInt(List::size))
                    .orElse(List.of()));
    return new Timing(clock, time, sampling, micros);
  }
}
