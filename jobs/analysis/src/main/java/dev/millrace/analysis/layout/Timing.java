package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.ClockEvidence;
import dev.millrace.analysis.clock.RowClock;
import dev.millrace.analysis.clock.SampleClock;
import dev.millrace.analysis.clock.TimeParser;
import dev.millrace.analysis.clock.TimeReader;
import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.BadRecording;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Doubt;
import dev.millrace.tables.OpenDoubts;
import dev.millrace.tables.TimeFormat;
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

/// The clock of a table, and the times that it yields for the first rows.
///
/// @param columns the columns that the clock reads
/// @param micros the time of each sampled row, or [DateText#NONE]
public record Timing(RowClock clock, TimeColumns columns, SampleClock sampling, List<Long> micros) {
  private static final Pattern WAVE = Pattern.compile(".*(?:ppg|pleth|volt|wave).*");

  /// Determines the table's clock.
  ///
  /// @throws OpenDoubts if the file does not contain enough information
  static Timing of(Evidence evidence, Consumer<String> warnings) {
    Optional<Template.Timing> stated = evidence.template().clock();
    OptionalDouble inTitle = evidence.title().perSecond();
    OptionalDouble rate =
        stated.map(Template.Timing::perSecond).filter(OptionalDouble::isPresent).orElse(inTitle);
    TimeColumns time = evidence.header().time();
    boolean clockless = time.columns().isEmpty();
    boolean beats = stated.flatMap(Template.Timing::rate).equals(Optional.of(Template.BEATS));
    Optional<Integer> intervals =
        evidence.intervals().stream()
            .filter(i ->
                beats
                    || (clockless
                        && inTitle.isEmpty()
                        && evidence.namesIntervals(i)
                        && !hasWaves(evidence)))
            .findFirst();
    if (intervals.isPresent()) {
      return measure(
          evidence,
          RowClock.Basis.INTERVALS,
          TimeColumns.of(intervals.get()),
          evidence.intervalUnit(intervals.get()).orElseThrow().word(),
          0);
    }
    String format = clockless ? TimeFormat.SAMPLES.word() : format(evidence, rate, warnings);
    if (format.equals(TimeFormat.SAMPLES.word())) {
      if (rate.isEmpty()) {
        throw new OpenDoubts(evidence.file(), rateDoubt(evidence));
      }
      if (inTitle.isPresent() && !inTitle.equals(rate)) {
        warnings.accept(
            "clock.rate counts, although the title says %s samples per second"
                .formatted(CsvWriter.plain(inTitle.getAsDouble())));
      }
    }
    return measure(
        evidence,
        clockless ? RowClock.Basis.ROWS : RowClock.Basis.TIMES,
        time,
        format,
        rate.orElse(0));
  }

  private static String format(Evidence evidence, OptionalDouble rate, Consumer<String> warnings) {
    ClockEvidence times = evidence.survey().clock();
    Heading heading = evidence.sample().heading(evidence.header().time().columns().getLast());
    String unit =
        heading
            .withUnitFromName()
            .unit()
            .orElse(
                Column.fold(heading.name())
                    .replaceFirst("^(?:elapsed)?(?:time(?:stamps?|s$)?)?", ""));
    // `hr` is treated as hours only here, because the values have already shown that it is not a
    // heart rate.
    String timeUnit = unit.equals("hr") ? "h" : unit;
    Optional<String> stated =
        evidence.template().clock().flatMap(Template.Timing::format).filter(times::concerns);
    stated.flatMap(TimeFormat::of).ifPresent(format -> times.check(format, timeUnit, warnings));
    return stated.orElseGet(() ->
        times.format(
            new ClockEvidence.Hints(
                timeUnit,
                TimeColumns.hasPlainName(heading),
                hasWaves(evidence),
                rate,
                heading.unit().flatMap(Units::tickSeconds)),
            warnings));
  }

  private static boolean hasWaves(Evidence evidence) {
    return evidence.template().lead().isPresent()
        || evidence.numeric().stream()
            .anyMatch(i ->
                evidence.survey().column(i).restless()
                    && !evidence.namesIntervals(i)
                    && evidence.sample().heading(i).words().sign().isEmpty()
                    && (LeadNames.isLead(evidence.bestName(i))
                        || evidence.sample().heading(i).matches(WAVE)));
  }

  private static Doubt rateDoubt(Evidence evidence) {
    if (evidence.header().wide() && evidence.numeric().isEmpty()) {
      throw new BadRecording(
          evidence.file(),
          "no column has the time, and none has numbers",
          "give a table of measurements");
    }
    List<Doubt.Choice> choices = new ArrayList<>();
    boolean waves = hasWaves(evidence);
    if (!waves && !evidence.intervals().isEmpty()) {
      choices.add(new Doubt.Choice(Template.BEATS, "each row is the interval between two beats"));
    }
    if (!waves) {
      choices.addAll(
          List.of(
              new Doubt.Choice("1", "one row per second"),
              new Doubt.Choice("1/60", "per minute"),
              new Doubt.Choice("1/3600", "per hour")));
    }
    if (waves
        || evidence.numeric().stream()
            .allMatch(i -> evidence.template().column(evidence.bestName(i)).isEmpty())) {
      Stream.of("125", "200", "250", "500", "1000")
          .forEach(rate -> choices.add(new Doubt.Choice(rate, "per second")));
    }
    return new Doubt(
        "clock.rate",
        "no column has the time, so the number of rows per second is needed, which may be any number",
        choices);
  }

  private static Timing measure(
      Evidence evidence, RowClock.Basis basis, TimeColumns time, String format, double rate) {
    Sample sample = evidence.sample();
    boolean utc =
        time.columns().stream()
            .anyMatch(i ->
                Column.fold(sample.heading(i).written())
                    .matches(".*(?:utc|gmt)(?:time(?:stamp)?)?"));
    var clock =
        new RowClock(
            basis,
            format,
            rate,
            evidence.title().start(),
            evidence.template().clock().flatMap(Template.Timing::zone),
            utc,
            evidence.survey().decimal().mark(),
            evidence.survey().clock().hasDecimalsAfterColon(),
            TimeFormat.of(format)
                .filter(named -> named.unitMicros() == 1e6 && basis == RowClock.Basis.TIMES)
                .flatMap(_ -> sample.heading(time.columns().getLast()).unit())
                .flatMap(Units::tickSeconds)
                .orElse(1.0));
    var parser = new TimeParser(clock);
    var reader = new TimeReader(evidence.file(), clock);
    Map<List<String>, List<SampleClock.Sample>> series = new LinkedHashMap<>();
    List<Long> micros = new ArrayList<>();
    for (List<String> row : sample.rows()) {
      List<String> name = evidence.header().series(row);
      micros.add(
          reader.read(parser.parse(time.text(row)), name, sample.lines().get(micros.size())));
      if (micros.getLast() != DateText.NONE) {
        series
            .computeIfAbsent(name, _ -> new ArrayList<>())
            .add(
                new SampleClock.Sample(
                    micros.getLast(), evidence.measured().stream().map(row::get).toList()));
      }
    }
    SampleClock sampling =
        format.equals(TimeFormat.SAMPLES.word())
            ? new SampleClock(rate, Math.round(1e6 / rate), 0, 0)
            : SampleClock.of(
                series.values().stream()
                    .max(Comparator.comparingInt(List::size))
                    .orElse(List.of()));
    return new Timing(clock, time, sampling, micros);
  }
}
