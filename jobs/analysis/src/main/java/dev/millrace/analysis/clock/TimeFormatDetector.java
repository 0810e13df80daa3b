package dev.millrace.analysis.clock;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Quantity;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.DateOrder;
import dev.millrace.tables.DateText;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.Occurrences;
import dev.millrace.tables.TimeFormat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Infers the format of a table's time column from its cells. Call `add` for each cell, and then
/// `format` for the result. Not thread-safe.
///
/// If the times can be read in several ways and one is clearly the most plausible, it is chosen,
/// usually with a warning. Otherwise, the analysis stops with a question for the user (a
/// `FormatQuestion`, thrown in `AmbiguousFileException`). The user responds with the option
/// `--answer`.
public final class TimeFormatDetector {
  /// Matches a spreadsheet serial date between 1982 and 2064 that includes a time of day.
  private static final Pattern SPREADSHEET_DAY = Pattern.compile("[345]\\d{4}[.,]\\d{4,}");

  /// Matches a date such as `20270314080000`.
  private static final Pattern COMPACT_DATE =
      Pattern.compile(
          "(?:19|20)\\d\\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\\d|3[01])(?:[012]\\d(?:[0-5]\\d(?:[0-5]\\d(?:\\d{3})?)?)?)?");

  private static final String COMPACT_PATTERN = "yyyyMMddHHmmssSSS";

  /// Matches a header unit such as `ticks` or `frames`, which shows that the time counts ticks but
  /// not how long a tick is.
  private static final Pattern UNKNOWN_TICK =
      Pattern.compile("(?i).*(?:tick|count|frame|cycle|sample|jiff|\\d ?k?hz|/ ?\\d).*");

  private static final int MAX_NUMBERS = 2000;
  private static final List<TimeFormat> UNITS =
      List.of(
          TimeFormat.SECONDS,
          TimeFormat.MINUTES,
          TimeFormat.HOURS,
          TimeFormat.MILLISECONDS,
          TimeFormat.MICROSECONDS,
          TimeFormat.NANOSECONDS);

  private final String file;
  private final DateOrder dateOrder = new DateOrder();

  // Each `Occurrences` counts the cells of one form, and remembers the first for use in a question.
  // A two-field time, such as `3:19`, may be hours and minutes or minutes and seconds.
  private final Occurrences numbers = new Occurrences();
  private final Occurrences spreadsheetDays = new Occurrences();
  private final Occurrences compactDates = new Occurrences();
  private final Occurrences twoFieldTimes = new Occurrences();

  /// The lengths of the fractions that follow a third colon, such as 2 for `0:00:01:50`.
  private final Set<Integer> fractionDigits = new HashSet<>();

  /// The first `MAX_NUMBERS` numeric times.
  private final List<Double> values = new ArrayList<>();

  /// The first unit that was written in a cell, after the number.
  private Optional<TimeFormat> unitInCells = Optional.empty();

  private long dates;
  private long timesOfDay;

  /// The number of cells that are valid as minutes and seconds, but not as a time of day.
  private long stopwatchTimes;

  /// Information from the rest of the table that helps to interpret its times.
  ///
  /// @param unit the unit in the time column's heading. If there is none, this is the rest of the
  ///   column's name, such as `ms` for `elapsedtimems`, which may be empty or not a unit at all
  /// @param plainName whether the column has a name such as `time`, which usually counts seconds
  /// @param waves whether the table has a waveform, which needs 50 or more samples per second: the
  ///   template names an ECG lead, or a frequently changing column is named like a waveform
  /// @param perSecond the sampling rate that the table's title or the analysis template states
  /// @param tickSeconds the length of one tick, if the header gives the unit as a fraction of a
  ///   second, as in `time [s/256]`
  public record Hints(
      String unit,
      boolean plainName,
      boolean waves,
      OptionalDouble perSecond,
      Optional<Double> tickSeconds) {}

  public TimeFormatDetector(String file) {
    this.file = file;
  }

  /// Whether the fraction in a time such as `0:00:01:50` is a decimal fraction, meaning tenths or
  /// hundredths of a second. This is assumed if the fractions all have one digit, or all have two.
  /// Otherwise they count milliseconds.
  public boolean hasDecimalsAfterColon() {
    return fractionDigits.size() == 1 && !fractionDigits.contains(3);
  }

  public void add(long line, String text) {
    Matcher fraction = TimeParser.FRACTION_AFTER_COLON.matcher(text);
    if (fraction.find()) {
      fractionDigits.add(fraction.group(2).length());
    }
    Optional<Quantity> number = Quantity.of(text);
    if (number.isPresent()) {
      addNumber(line, text, number.get());
      return;
    }
    // `minutesAndSeconds` and `timeOfDay` return -1 if the text doesn't have that form.
    boolean minutes = DateText.minutesAndSeconds(text) >= 0;
    if (minutes) {
      twoFieldTimes.add(line, text);
    }
    DateText date = DateText.parse(text);
    if (date != null) {
      dates++;
      dateOrder.add(line, text, date);
    } else if (DateText.timeOfDay(text) >= 0) {
      timesOfDay++;
    } else if (minutes) {
      stopwatchTimes++;
    }
  }

  private void addNumber(long line, String text, Quantity number) {
    numbers.add(line, text);
    unitInCells = unitInCells.or(() -> Units.ofTime(number.unit()));
    if (COMPACT_DATE.matcher(text).matches()) {
      compactDates.add(line, text);
    } else if (SPREADSHEET_DAY.matcher(text).matches()) {
      spreadsheetDays.add(line, text);
    }
    if (values.size() < MAX_NUMBERS) {
      values.add(number.value());
    }
  }

  /// Whether enough rows have been seen to determine the format. Only dates whose order of day and
  /// month is still ambiguous need more rows.
  public boolean hasSeenEnoughRows() {
    return dateOrder.settled();
  }

  /// Whether a format that the user stated is applicable to these times. A date order does not
  /// apply to a file without dates, and a unit does not apply to a file without numeric times. A
  /// format is a unit if its `unitMicros()` is positive.
  public boolean appliesToTimes(String format) {
    if (format.matches("(?:day|month|year)-first")) {
      return hasDates();
    }
    return numbers.count() > 0
        || TimeFormat.of(format).filter(knownFormat -> knownFormat.unitMicros() > 0).isEmpty();
  }

  /// Warns if the stated unit contradicts the header, which can happen when an answer was meant for
  /// another file.
  ///
  /// @param stated the format that the user stated
  /// @param unit the unit as written in the header
  public void warnIfUnitContradictsHeader(
      TimeFormat stated, String unit, Consumer<String> warnings) {
    Units.ofTime(unit)
        .filter(written -> stated.unitMicros() > 0 && written.unitMicros() != stated.unitMicros())
        .ifPresent(written ->
            warnings.accept(
                "the time is read as %s, although the header says %s: --answer FILE:clock.format=VALUE answers for one file alone"
                    .formatted(stated.word(), written.word())));
  }

  /// Whether dates are the most common kind of cell.
  private boolean hasDates() {
    return dates >= Math.max(numbers.count(), timesOfDay + stopwatchTimes);
  }

  /// Decides the format, and returns the name of a [TimeFormat] or a date pattern.
  ///
  /// @param warnings receives any assumptions that were made
  /// @throws AmbiguousFileException if the times can be read in several ways
  public String format(Hints hints, Consumer<String> warnings) {
    if (hasDates()) {
      return dateOrder.decide(file, warnings).word();
    }
    if (timesOfDay + stopwatchTimes > numbers.count()) {
      return timeOfDayOrStopwatch(Column.normalizeName(hints.unit())).word();
    }
    // Most times are plain numbers, so what remains is to find their unit and their origin.
    Optional<TimeFormat> unit = unitInCells.or(() -> Units.ofTime(hints.unit()));
    double median = values.stream().sorted().toList().get(values.size() / 2);
    // If the header gives the length of a tick, the times can be converted to seconds. Those are
    // Unix time if they would fall in the years 2001 to 2286 (1e9 to 1e10 seconds).
    if (unit.isEmpty() && hints.tickSeconds().isPresent()) {
      double seconds = median * hints.tickSeconds().get();
      return (seconds >= 1e9 && seconds < 1e10 ? TimeFormat.EPOCH_SECONDS : TimeFormat.SECONDS)
          .word();
    }
    // Other numbers are Unix time if their unit puts them in the years 2001 to 2286 (1e15 to 1e16
    // microseconds). For milliseconds, the range begins in 1973 (1e14 microseconds). If no unit is
    // stated, each unit is tried.
    Optional<TimeFormat> epoch =
        Stream.of(TimeFormat.values())
            .filter(format -> format.kind() == TimeFormat.Kind.EPOCH)
            .filter(format -> unit.isEmpty() || unit.get().unitMicros() == format.unitMicros())
            .filter(format ->
                median * format.unitMicros()
                        >= (format == TimeFormat.EPOCH_MILLISECONDS ? 1e14 : 1e15)
                    && median * format.unitMicros() < 1e16)
            .findFirst();
    // Numbers without a unit may instead be dates, if more than 90% look like `20270314080000`.
    if (compactDates.count() * 10 > numbers.count() * 9 && unit.isEmpty()) {
      return compactDate(epoch.orElse(TimeFormat.SECONDS));
    }
    if (unit.isEmpty() && epoch.isPresent() && UNKNOWN_TICK.matcher(hints.unit()).matches()) {
      warnings.accept(
          "the time unit '%s' is not known, so the time is read as %s: state the unit in the header, as in 'time [s/256]'"
              .formatted(hints.unit(), epoch.get().word()));
    }
    return epoch.or(() -> unit).orElseGet(() -> inferUnit(hints, warnings)).word();
  }

  /// Decides whether times such as `3:19` are times of day, or stopwatch times in minutes and
  /// seconds. They are stopwatch times if most are invalid as a time of day, such as `45:10`, or if
  /// the header's unit says so. Otherwise, they are normally times of day.
  ///
  /// The exception is a column of two-field times whose first cell starts with `0:` or `00:`, as a
  /// stopwatch would. The user is then asked, unless the header's unit says hours and minutes.
  ///
  /// @param unit the header's unit without punctuation, such as `mmss` or `hhmm`
  private TimeFormat timeOfDayOrStopwatch(String unit) {
    boolean mostlyTwoFields = twoFieldTimes.count() * 2 > timesOfDay + stopwatchTimes;
    if (stopwatchTimes > timesOfDay || (mostlyTwoFields && unit.matches("m+s+|minsec"))) {
      return TimeFormat.MINUTES_AND_SECONDS;
    }
    if (!mostlyTwoFields || unit.matches("h+m+") || !twoFieldTimes.first().matches("0?0:.*")) {
      return TimeFormat.TIME_OF_DAY;
    }
    throw formatQuestion(
        twoFieldTimes.describeFirst() + ": the time may count hours or minutes",
        List.of(
            new FormatQuestion.Choice(TimeFormat.TIME_OF_DAY.word(), "hours and minutes"),
            new FormatQuestion.Choice(
                TimeFormat.MINUTES_AND_SECONDS.word(), "minutes and seconds")));
  }

  /// Returns the pattern of a date that is written as a single number, such as `202703140800`. If
  /// the number is long enough to include minutes, it must be a date, because as a Unix time it
  /// would be before 1977 or after 2500. If it is shorter, the user is asked.
  ///
  /// @param asNumber the format to offer in case the number is not a date
  private String compactDate(TimeFormat asNumber) {
    String pattern = COMPACT_PATTERN.substring(0, compactDates.first().length());
    if (pattern.contains("mm")) {
      return pattern;
    }
    throw formatQuestion(
        compactDates.describeFirst() + ": the time may be a date without separators",
        List.of(
            new FormatQuestion.Choice(pattern, "it is a date"),
            new FormatQuestion.Choice(asNumber.word(), "it counts seconds")));
  }

  /// Infers the unit of numeric times that state none, from the median interval between rows. For
  /// example, a waveform whose rows are 4 apart is read as milliseconds, because that gives a
  /// plausible sampling rate of 250 Hz. Asks the user if no unit gives a plausible rate and seconds
  /// are not a safe default.
  private TimeFormat inferUnit(Hints hints, Consumer<String> warnings) {
    // Sort the times if more than a quarter of the rows go backwards.
    if (IntStream.range(1, values.size()).filter(i -> values.get(i) < values.get(i - 1)).count() * 4
        > values.size()) {
      values.sort(null);
    }
    double[] steps =
        IntStream.range(1, values.size())
            .mapToDouble(i -> Math.abs(values.get(i) - values.get(i - 1)))
            .filter(step -> step > 0)
            .sorted()
            .toArray();
    // `step` is the median interval between rows, in the unknown unit.
    double step = steps.length == 0 ? 1 : steps[steps.length / 2];
    // A time that rises by 1 in most rows is a sample index, if the table has a waveform or states
    // a sampling rate.
    if (step == 1
        && steps.length * 2 > values.size()
        && (hints.waves() || hints.perSecond().isPresent())) {
      return TimeFormat.SAMPLES;
    }
    // Ask if more than a quarter of the numbers look like spreadsheet dates.
    if (spreadsheetDays.count() * 4 > numbers.count()) {
      throw formatQuestion(
          spreadsheetDays.describeFirst()
              + ": the time may be a date that a spreadsheet saved as a number",
          List.of(
              new FormatQuestion.Choice("spreadsheet-days", "it counts days since 1900"),
              new FormatQuestion.Choice("seconds", "it counts seconds")));
    }
    // Find the first unit that gives a rate within 20% of the stated one. Without a stated rate, it
    // must give a waveform's rate (48 Hz to 20 kHz), and something must suggest a waveform: either
    // the column names, or a step below 0.021, which as seconds is about 48 Hz. Several rows may
    // share one time, hence `rowsPerStep`.
    double rowsPerStep = (double) values.size() / (steps.length + 1);
    Optional<TimeFormat> byRate =
        UNITS.stream()
            .filter(unit -> {
              double rate = rowsPerStep * 1e6 / (step * unit.unitMicros());
              return hints.perSecond().isPresent()
                  ? Math.abs(rate / hints.perSecond().getAsDouble() - 1) < 0.2
                  : (hints.waves() || step < 0.021) && rate >= 48 && rate <= 20_000;
            })
            .findFirst();
    // A large step is plausible as seconds only if it is a whole number of minutes, such as 300,
    // and not a multiple of 1,000, which suggests milliseconds.
    boolean implausibleAsSeconds = step > 200 && (step % 60 != 0 || step % 1000 == 0);
    // If no unit fits, seconds are the default, but only for a column with a name such as `time`
    // and a plausible step. Otherwise ask, offering the units that put rows at least 50
    // microseconds apart (20 kHz).
    if (byRate.isEmpty() && (!hints.plainName() || implausibleAsSeconds)) {
      throw formatQuestion(
          numbers.describeFirst() + ", and the time has no unit",
          UNITS.stream()
              .filter(unit -> step * unit.unitMicros() >= 50)
              .map(unit ->
                  new FormatQuestion.Choice(
                      unit.word(),
                      "rows are %s %s apart"
                          .formatted(CsvWriter.plain(Math.rint(step * 1e6) / 1e6), unit.word())))
              .toList());
    }
    TimeFormat unit = byRate.orElse(TimeFormat.SECONDS);
    warnings.accept(
        "the time has no unit, and is read as " + unit.word() + ": clock.format can say otherwise");
    return unit;
  }

  private AmbiguousFileException formatQuestion(
      String question, List<FormatQuestion.Choice> choices) {
    return new AmbiguousFileException(file, new FormatQuestion("clock.format", question, choices));
  }
}
