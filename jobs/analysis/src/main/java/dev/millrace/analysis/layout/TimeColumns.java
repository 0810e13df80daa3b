package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.Quantity;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Numbers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// The columns that together give the time of a row in a table of measurements. `find` detects them
/// from a `Sample`, which holds the table's headings and first rows. The result is one of these:
///
/// - No column.
/// - A single column.
/// - A date column and a time column.
/// - One column for each component, from the year (or a day count) down to at most the second.
///
/// @param columns the column indexes, largest component first
/// @param suffixes the text appended after each cell when the cells are joined. For example, a date
///   and a time have the suffixes `" "` and `""`
public record TimeColumns(List<Integer> columns, List<String> suffixes) {
  static final TimeColumns NONE = new TimeColumns(List.of(), List.of());

  /// Matches a *plain* name, which clearly means the time of the row, such as `time`, `timestamp`
  /// or `seconds`. Names are matched in lower case, without spaces or punctuation.
  private static final Pattern PLAIN_TIME_NAME =
      Pattern.compile(
          "(?:elapsed|chart|local|utc|event|date(?:and)?)?time(?:stamp)?(?:utc|local|ms|s|sec|seconds|min)?"
              + "|t|ts|elapsed|epoch|(?:milli)?seconds?|millis|m?secs?|ms|minutes?|hours?|(?:uhr)?zeit(?:stempel)?|(?:recorded|measured)at");

  private static final List<Pattern> COMPONENT_NAMES =
      Stream.of(
              "year|jahr",
              "month|monat",
              "day|tag",
              "hours?|stunde",
              "min(?:utes?)?",
              "sec(?:onds?)?|sekunde")
          .map(Pattern::compile)
          .toList();

  /// A name such as `observationoffset` or `devicetimestamp`.
  private static final Pattern ENDS_IN_TIME = Pattern.compile(".{4,}(?:offset|timestamp)");

  private static final Pattern SHORT_UNIT = Pattern.compile("h|hrs?|mins?|s");

  /// A time of day such as `0800` or `080015`.
  private static final Pattern WITHOUT_COLONS =
      Pattern.compile("(?:[01]\\d|2[0-3])(?:[0-5]\\d){1,2}");

  /// A time of day such as `8.00.15`.
  private static final Pattern WITH_POINTS = Pattern.compile("[012]?\\d\\.[0-5]\\d\\.[0-5]\\d");

  /// The name of a column that numbers the days of a stay or study. `pod` is the postoperative day.
  private static final Pattern DAY_COUNT =
      Pattern.compile("(?:study|icu|hospital|postop)?(?:days?|tag)(?:no|nr|number)?|pod");

  /// A marker that replaces every suffix when the first column is a day count. The cells are then
  /// added up rather than joined, in the unit of the last column: day 2, hour 5 gives `53` hours.
  private static final String DAYS = "d";

  /// The position of the hour in `COMPONENT_NAMES`, after the year, month and day.
  private static final int HOUR_COMPONENT_INDEX = 3;

  /// The fewest rows from which to judge whether a column's values rise or stay constant.
  private static final int MIN_RISING_ROWS = 5;

  static TimeColumns of(int column) {
    return new TimeColumns(List.of(column), List.of(""));
  }

  private static TimeColumns of(int date, int time) {
    return date < 0 ? of(time) : new TimeColumns(List.of(date, time), List.of(" ", ""));
  }

  static boolean hasPlainName(Heading heading) {
    return heading.matches(PLAIN_TIME_NAME);
  }

  /// Returns a row's time as a single text, or an empty string if any part of it is missing.
  public String text(List<String> cells) {
    if (columns.size() == 1) {
      return cells.get(columns.getFirst());
    }
    if (!columns.isEmpty() && suffixes.getFirst().equals(DAYS)) {
      return elapsed(cells);
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < columns.size(); i++) {
      String cell = cells.get(columns.get(i));
      if (cell.isEmpty()) {
        return "";
      }
      // Only a year is followed by `-`. If it has two digits, add the century.
      text.append(i == 0 && cell.length() == 2 && suffixes.getFirst().equals("-") ? "20" : "")
          .append(cell)
          .append(suffixes.get(i));
    }
    // A date cell may end in a midnight time of its own: `2024-03-01 00:00:00` and `08:15` must
    // give `2024-03-01 08:15`.
    return text.toString().replace(" 00:00:00 ", " ");
  }

  /// Adds up a day count, hours, and any minutes and seconds. Before each cell is added, the sum is
  /// converted to that cell's unit: times 24 for the hours, and times 60 for the others.
  private String elapsed(List<String> cells) {
    double sum = 0;
    for (int i = 0; i < columns.size(); i++) {
      sum = sum * (i == 1 ? 24 : 60) + Numbers.parse(cells.get(columns.get(i)), '.');
    }
    return Double.isFinite(sum) ? CsvWriter.plain(sum) : "";
  }

  /// Whether these columns can be expressed with the `clock.column` and `clock.date` settings.
  boolean fitsClockSettings() {
    return suffixes.equals(List.of("")) || suffixes.equals(List.of(" ", ""));
  }

  /// Returns the time columns that the template specifies. If it specifies none, scores each
  /// candidate by its name, its contents and how well it tells the rows apart. Returns the best
  /// candidate, or `NONE` if the table has no time.
  ///
  /// @param stated the template's `clock` settings
  static TimeColumns find(Sample sample, Optional<Template.Timing> stated) {
    Optional<Integer> statedDate = stated.flatMap(Template.Timing::date).map(sample::indexOfColumn);
    // Find the date column, or -1: the first column of dates that have no time of day, or only
    // midnight. Its name must not suggest another date, such as a date of birth (`Term.OTHER`).
    // Cells that are plain numbers count as dates only if the name says that they are.
    int date =
        statedDate.orElseGet(() ->
            sample
                .columns()
                .filter(i ->
                    sample.mostCellsMatch(
                        i,
                        cell ->
                            DateText.parse(cell + " 0:00") != null || cell.endsWith(" 00:00:00")))
                .filter(i ->
                    !sample.heading(i).words().has(NameWords.Term.OTHER)
                        && (sample.heading(i).words().has(NameWords.Term.DATE)
                            || !sample.mostCellsMatch(i, Numbers::isNumber)))
                .findFirst()
                .orElse(-1));
    // Pairs column `i` with the date column if the template names the date column, or if `i` holds
    // times of day. Otherwise `i` stands alone.
    IntFunction<TimeColumns> withDate =
        i -> of(statedDate.isPresent() || (i != date && hasTimesOfDay(sample, i)) ? date : -1, i);
    Optional<String> name = stated.flatMap(Template.Timing::column);
    if (name.isPresent()) {
      return name.get().equals(Template.NONE)
          ? NONE
          : withDate.apply(sample.indexOfColumn(name.get()));
    }
    Map<TimeColumns, Integer> scores = new LinkedHashMap<>();
    sample
        .columns()
        .filter(i -> score(sample, i) > 0)
        .forEach(i -> {
          TimeColumns time = withDate.apply(i);
          // If digits such as `0800` combine with the date column into a full time, prefer that to
          // the date alone.
          boolean digitsJoinedToDate =
              time.columns().size() > 1
                  && !sample.mostCellsMatch(i, cell -> DateText.timeOfDay(cell) >= 0);
          scores.put(time, score(sample, i) + (digitsJoinedToDate ? 3 : 0));
        });
    // A time that is split across columns scores 10, or 7 if it has only a day count and an hour.
    findSplitTime(sample, date)
        .ifPresent(parts ->
            scores.put(
                parts, parts.columns().size() > 2 || !parts.suffixes().contains(DAYS) ? 10 : 7));
    long maxDistinctTimes =
        scores.keySet().stream().mapToLong(time -> time.distinctTimeCount(sample)).max().orElse(0);
    // Prefer candidates that tell the rows apart. A candidate gains 6 if it has more than half of
    // `maxDistinctTimes`. Otherwise it gains nothing, and even loses 3 if its time never changes.
    // A coarser candidate that includes the date can still win, because its score is already high.
    scores.replaceAll((time, score) ->
        score
            + (time.distinctTimeCount(sample) * 2 > maxDistinctTimes
                ? 6
                : time.distinctTimeCount(sample) > 1 ? 0 : -3));
    return scores.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElseGet(() -> risesLikeBeats(sample) ? of(0) : NONE);
  }

  /// Whether the table's only column lists the times of heartbeats. That is assumed if it rises in
  /// steps of 0.2 to 4 seconds, given in either seconds or milliseconds. Here and below,
  /// `shareOfSteps` is the fraction of the differences between successive rows that pass a test.
  ///
  /// For example, a column may begin with 0.81, 1.65, 2.44 or with 810, 1650, 2440. The values 1,
  /// 2, 3 are taken as a row counter instead.
  private static boolean risesLikeBeats(Sample sample) {
    return sample.headings().size() == 1
        && sample.rows().size() > 2 * MIN_RISING_ROWS
        && !sample.isRowCounter(0)
        && sample.shareOfSteps(
                0, step -> (step >= 0.2 && step <= 4) || (step >= 200 && step <= 4000))
            > 0.95;
  }

  /// Whether a column holds times of day, such as `8:00`, `8.00.00` or, as on a ward chart, `0800`.
  /// Plain digits count only if the heading has no unit of time and every number is a valid time.
  /// That rules out a count of seconds, which soon reaches a number such as `1060`.
  private static boolean hasTimesOfDay(Sample sample, int column) {
    return sample.mostCellsMatch(
            column, cell -> DateText.timeOfDay(cell) >= 0 || WITH_POINTS.matcher(cell).matches())
        || (sample.heading(column).withUnitFromName().unit().flatMap(Units::ofTime).isEmpty()
            && sample
                .cells(column)
                .filter(Numbers::isNumber)
                .allMatch(WITHOUT_COLONS.asMatchPredicate())
            && sample.mostCellsMatch(column, Numbers::isNumber));
  }

  /// Whether a column with a name such as `hr` or `min` counts elapsed hours or minutes: its values
  /// rise from about 0, which those of a heart rate or a minimum would not.
  static boolean countsElapsedTime(Sample sample, int column) {
    return sample.heading(column).matches(SHORT_UNIT)
        && sample.shareOfSteps(column, step -> step > 0) > 0.8
        && sample.rows().size() >= MIN_RISING_ROWS
        && DoubleStream.of(sample.numbers(column)).anyMatch(number -> number <= 1)
        && DoubleStream.of(sample.numbers(column)).filter(number -> number < 10).count() > 2;
  }

  /// Whether a column has rising seconds or milliseconds since 1970, such as `1700000000` or
  /// `1700000000000`. Only the years 2001 to 2033, whose timestamps begin with 1, are recognised.
  private static boolean countsFromEpoch(Sample sample, int column) {
    return (sample.heading(column).hasGenericName()
            || !ColumnRoles.isIdentifier(sample.heading(column)))
        && sample.mostCellsMatch(column, cell -> cell.matches("1\\d{9}(?:\\d{3})?(?:\\.\\d+)?"))
        && sample.shareOfSteps(column, step -> step > 0) > 0.9;
  }

  long distinctTimeCount(Sample sample) {
    return sample.rows().stream().map(this::text).distinct().count();
  }

  /// Scores how likely a column is to hold the time, or returns 0 if it can't.
  ///
  /// Cells that parse as dates or times score highest, unless the column's name suggests something
  /// else. Next come numbers under a name that suggests a time. As a last resort, a first column
  /// whose values keep rising scores 1.
  private static int score(Sample sample, int column) {
    Heading heading = sample.heading(column);
    NameWords words = heading.withUnitFromName().words();
    boolean namesSomethingElse =
        NameWords.of(heading.withUnitFromName().name()).has(NameWords.Term.OTHER)
            || words.mayMeanRrIntervals();
    // The first case that applies gives the name's score:
    // 4 if it clearly means the time, or the values show that the column counts time.
    // 0 if it suggests something else, such as `admission time` or the intervals between beats.
    // 3 if it contains a word for a time or date.
    // 2 if it ends in `offset` or `timestamp`, or the values look like Unix timestamps.
    // 0 otherwise.
    int nameScore =
        hasPlainName(heading)
                || countsElapsedTime(sample, column)
                || (heading.hasGenericName() && countsFromEpoch(sample, column))
            ? 4
            : namesSomethingElse
                ? 0
                : words.has(NameWords.Term.TIME, NameWords.Term.DATE)
                    ? 3
                    : heading.matches(ENDS_IN_TIME) || countsFromEpoch(sample, column) ? 2 : 0;
    if (sample.mostCellsMatch(column, DateText::isTime)) {
      boolean timed =
          sample.mostCellsMatch(
              column, cell -> Stream.ofNullable(DateText.parse(cell)).anyMatch(DateText::timed));
      boolean dateOnly =
          !timed && sample.mostCellsMatch(column, cell -> DateText.parse(cell) != null);
      // A date with a time of day (`timed`) adds 8, a date alone 3, and any other time 7. Under a
      // name that suggests something else, a time is only a last resort, and a date is ruled out.
      return namesSomethingElse ? (dateOnly ? 0 : 1) : nameScore + (timed ? 8 : dateOnly ? 3 : 7);
    }
    if (!hasPlainName(heading)
        && sample.rows().size() >= MIN_RISING_ROWS
        && sample.distinctCount(column) == 1) {
      // A number that is the same in all rows, such as a time of admission, describes the hospital
      // stay and isn't the time of the row.
      return 0;
    }
    if (nameScore > 0) {
      boolean risesAndFalls =
          sample.shareOfSteps(column, step -> step < 0) > 0.2
              && sample.shareOfSteps(column, step -> step > 0) > 0.2;
      boolean numbers = sample.mostCellsMatch(column, cell -> Quantity.of(cell).isPresent());
      boolean mayBeTimeInUnknownFormat =
          hasPlainName(heading) || sample.mostCellsMatch(column, cell -> cell.matches(".*\\d.*"));
      // A column named `T` whose values go both up and down is taken for a temperature. Otherwise
      // numbers support the name, and other text is only a last resort.
      return heading.hasName("t") && risesAndFalls
          ? 0
          : numbers ? nameScore + 1 : mayBeTimeInUnknownFormat ? 1 : 0;
    }
    boolean rises =
        column == 0
            && sample.headings().size() > 1
            && sample.rows().size() >= MIN_RISING_ROWS
            && sample.shareOfSteps(column, step -> step > 0) > 0.95;
    // A rising first column scores 1, unless its name suggests other content or it numbers the rows
    // 1, 2, 3. Consecutive values above 1e9 aren't row numbers, but Unix timestamps.
    return rises
            && !namesSomethingElse
            && words.vitalSign().isEmpty()
            && !ColumnRoles.isIdentifier(heading)
            && (!sample.isRowCounter(column) || sample.numbers(column)[0] > 1e9)
        ? 1
        : 0;
  }

  /// Whether `day` is a running day count: the hours restart when it increases. A day of the month,
  /// in contrast, drops back at the end of the month.
  private static boolean countsDays(Sample sample, int day, int hour) {
    boolean wraps = false;
    for (int i = 1; i < sample.rows().size(); i++) {
      double before = Numbers.parse(sample.rows().get(i - 1).get(day), '.');
      double now = Numbers.parse(sample.rows().get(i).get(day), '.');
      double hourBefore = Numbers.parse(sample.rows().get(i - 1).get(hour), '.');
      // It isn't a day count if the hours run past 24, or if the day drops to 1 at a month's end.
      if (hourBefore > 24 || (before >= 28 && before <= 31 && now == 1)) {
        return false;
      }
      wraps |= now > before && Numbers.parse(sample.rows().get(i).get(hour), '.') <= hourBefore;
    }
    return wraps;
  }

  /// Finds a time that is split across several columns. It may start with year, month and day
  /// columns, with a date column, or with a day count. Columns for the hour, minute and second may
  /// follow.
  ///
  /// @param date the index of the date column, or -1 if there is none
  private static Optional<TimeColumns> findSplitTime(Sample sample, int date) {
    // The column indexes of the year, month, day, hour, minute and second, with -1 for each missing
    // component.
    List<Integer> parts =
        COMPONENT_NAMES.stream()
            .map(name ->
                sample.columnsNamed(name).stream()
                    .filter(i -> sample.mostCellsMatch(i, cell -> cell.matches("\\d{1,2}|\\d{4}")))
                    .findFirst()
                    .orElse(-1))
            .toList();
    // Start with the date: the year, month and day columns if all three exist (`calendar`), and
    // otherwise the date column, if there is one.
    boolean calendar = !parts.subList(0, HOUR_COMPONENT_INDEX).contains(-1);
    List<Integer> columns =
        new ArrayList<>(
            calendar
                ? parts.subList(0, HOUR_COMPONENT_INDEX)
                : date < 0 ? List.of() : List.of(date));
    List<String> suffixes =
        new ArrayList<>(calendar ? List.of("-", "-", " ") : date < 0 ? List.of() : List.of(" "));
    List<Integer> time =
        parts.stream().skip(HOUR_COMPONENT_INDEX).takeWhile(column -> column >= 0).toList();
    // With neither a date column nor a month column, a `day` column may be a running day count.
    if (date < 0 && parts.get(1) < 0 && !time.isEmpty()) {
      for (int day : sample.columnsNamed(DAY_COUNT)) {
        if (countsDays(sample, day, time.getFirst())) {
          columns.add(day);
          columns.addAll(time);
          return Optional.of(new TimeColumns(columns, Collections.nCopies(columns.size(), DAYS)));
        }
      }
    }
    // Join the components with colons, and pad the missing ones: hour 8 alone gives `8:00:00`.
    for (int i = 0; i < time.size(); i++) {
      columns.add(time.get(i));
      suffixes.add(i + 1 < time.size() ? ":" : ":00".repeat(2 - i));
    }
    // The year, month and day may instead be followed by one column of times such as `08:15`.
    if (calendar && time.isEmpty()) {
      sample
          .columns()
          .filter(i -> sample.mostCellsMatch(i, cell -> DateText.timeOfDay(cell) >= 0))
          .findFirst()
          .ifPresent(column -> {
            columns.add(column);
            suffixes.add("");
          });
    }
    return columns.size() > 1 ? Optional.of(new TimeColumns(columns, suffixes)) : Optional.empty();
  }
}
