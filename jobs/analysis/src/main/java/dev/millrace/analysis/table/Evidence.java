package dev.millrace.analysis.table;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Doubt;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.TimeFormat;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// What the rows of a table show of its decimal mark, its clock and the types of its columns. Each
/// is decided once for the whole file. Not thread-safe.
final class Evidence {
  private static final Pattern MAY_BE_GROUPED = Pattern.compile("-?[1-9]\\d{0,2}[.,]\\d{3}");
  private static final Pattern IDENTIFIER = Pattern.compile("\\d{16,}|0\\d{3,}");
  private static final Pattern TWO_WHOLE_NUMBERS = Pattern.compile("(?:^|,)-?\\d+,\\d+(?:,|$)");

  /// The years 1982 to 2064, with a time of day.
  private static final Pattern SPREADSHEET_DAY = Pattern.compile("[345]\\d{4}[.,]\\d{4,}");

  /// Such as `20270314080000`.
  private static final Pattern COMPACT_DATE =
      Pattern.compile(
          "(?:19|20)\\d\\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\\d|3[01])(?:[012]\\d(?:[0-5]\\d(?:[0-5]\\d(?:\\d{3})?)?)?)?");

  private static final String COMPACT_PATTERN = "yyyyMMddHHmmssSSS";

  private final Header header;
  private final Template template;
  private final Template.Dialect dialect;
  private final MissingCodes missing;
  private final List<Doubt> doubts = new ArrayList<>();
  private final long[] numbers;
  private final long[] texts;
  private final boolean[] typed;
  private final Sightings points = new Sightings();
  private final Sightings commas = new Sightings();
  private final Sightings grouped = new Sightings();
  private final Sightings splitNumbers = new Sightings();
  private final Sightings eitherOrder = new Sightings();
  private final Sightings spreadsheetDays = new Sightings();
  private final Sightings compactDates = new Sightings();
  private final Sightings twoParts = new Sightings();
  private final Map<TimeFormat, Long> clocks = new EnumMap<>(TimeFormat.class);
  private final int paddedWidth;
  private long rows;

  /// How often something was seen, and where first.
  private static final class Sightings {
    long count;
    String text = "";
    long line;

    void add(Rows.Line row, String seen) {
      if (count++ == 0) {
        text = Text.printable(seen, 80);
        line = row.number();
      }
    }

    String place() {
      return "line " + line + " has '" + text + "'";
    }
  }

  /// @param sample the first rows after the header
  Evidence(Header header, Template template, Template.Dialect dialect, List<Rows.Line> sample) {
    this.header = header;
    this.template = template;
    this.dialect = dialect;
    this.missing = new MissingCodes(template);
    int width = header.headings().size();
    this.numbers = new long[width];
    this.texts = new long[width];
    this.typed = new boolean[width];
    for (int i = 0; i < width; i++) {
      typed[i] =
          !header.isFree(i) || header.channel() >= 0 || template.column(header.name(i)).isPresent();
    }
    int padded = sample.isEmpty() ? width : sample.getFirst().cells().size();
    long alike =
        sample.stream()
            .filter(row -> row.cells().size() == padded && endsEmpty(row, width))
            .count();
    this.paddedWidth = padded > width && alike * 10 >= sample.size() * 9L ? padded : width;
    sample.forEach(this::add);
  }

  private static boolean endsEmpty(Rows.Line row, int width) {
    return row.cells().stream().skip(width).allMatch(String::isEmpty);
  }

  /// Whether a row has a cell for each column. Empty cells after them are harmless, unless a
  /// decimal comma may have pushed them there.
  boolean fits(Rows.Line row) {
    int size = row.cells().size();
    int width = numbers.length;
    return size == width
        || (size > width && (size == paddedWidth || !commaSeparated()) && endsEmpty(row, width));
  }

  private boolean commaSeparated() {
    return dialect.separator().orElse("").equals(",");
  }

  void add(Rows.Line row) {
    rows++;
    if (!fits(row)) {
      if (row.cells().size() > numbers.length
          && TWO_WHOLE_NUMBERS.matcher(row.text().replace(" ", "")).find()) {
        splitNumbers.add(row, row.text());
      }
      return;
    }
    addTime(row, header.timeOf(row.cells()));
    for (int i = 0; i < numbers.length; i++) {
      String cell = row.cells().get(i);
      boolean measured = header.channel() < 0 ? header.isFree(i) : i == header.value();
      if (cell.isEmpty() || !(measured || i == header.time())) {
        continue;
      }
      if (Numbers.isNumber(cell) && !IDENTIFIER.matcher(cell).matches()) {
        numbers[i]++;
        addMark(row, cell);
      } else if (!missing.has(cell, Double.NaN)) {
        texts[i]++;
      }
    }
  }

  private void addMark(Rows.Line row, String number) {
    boolean comma = number.indexOf(',') >= 0;
    if (!comma && number.indexOf('.') < 0) {
      return;
    }
    boolean semicolons = dialect.separator().orElse("").equals(";");
    if (comma != semicolons && MAY_BE_GROUPED.matcher(number).matches()) {
      grouped.add(row, number);
    } else {
      (comma ? commas : points).add(row, number);
    }
  }

  private void addTime(Rows.Line row, String text) {
    if (DateText.minutesAndSeconds(text) >= 0) {
      twoParts.add(row, text);
    } else if (COMPACT_DATE.matcher(text).matches()) {
      compactDates.add(row, text);
    }
    DateText date = DateText.parse(text);
    TimeFormat seen;
    if (date != null) {
      boolean dayFirst = date.in(TimeFormat.DAY_FIRST) != null;
      if (date.fixedOrder().isEmpty() && dayFirst == (date.in(TimeFormat.MONTH_FIRST) != null)) {
        eitherOrder.add(row, text);
        return;
      }
      seen = date.fixedOrder().orElse(dayFirst ? TimeFormat.DAY_FIRST : TimeFormat.MONTH_FIRST);
    } else if (DateText.timeOfDay(text) >= 0) {
      seen = TimeFormat.TIME_OF_DAY;
    } else if (DateText.minutesAndSeconds(text) >= 0) {
      seen = TimeFormat.MINUTES_AND_SECONDS;
    } else if (Numbers.isNumber(text)) {
      if (SPREADSHEET_DAY.matcher(text).matches()) {
        spreadsheetDays.add(row, text);
      }
      double number = Numbers.parse(text.replace(',', '.'), '.');
      seen =
          number >= 1e11
              ? TimeFormat.EPOCH_MILLISECONDS
              : number >= 1e9 ? TimeFormat.EPOCH_SECONDS : TimeFormat.SECONDS;
    } else {
      return;
    }
    clocks.merge(seen, 1L, Long::sum);
  }

  /// Whether more rows would change nothing.
  boolean settled() {
    for (int i = 0; i < typed.length; i++) {
      if (!typed[i] && numbers[i] + texts[i] == 0) {
        return false;
      }
    }
    boolean marked =
        dialect.decimal().isPresent() || commaSeparated() || points.count + commas.count > 0;
    return marked && (statedFormat().isPresent() || eitherOrder.count == 0 || orders() > 0);
  }

  private long orders() {
    return clocks.getOrDefault(TimeFormat.DAY_FIRST, 0L)
        + clocks.getOrDefault(TimeFormat.MONTH_FIRST, 0L);
  }

  private Optional<String> statedFormat() {
    return template.clock().flatMap(Template.Timing::format);
  }

  boolean numeric(int column) {
    return numbers[column] >= texts[column];
  }

  /// The questions that [#decimal] and [#timeFormat] have left open.
  List<Doubt> doubts() {
    return doubts;
  }

  /// Absent when it is in doubt.
  Optional<String> decimal() {
    if (dialect.decimal().isPresent()) {
      return dialect.decimal();
    }
    var point = new Doubt.Choice("point", "decimals follow a point");
    var comma = new Doubt.Choice("comma", "decimals follow a comma");
    if (commaSeparated() && points.count == 0 && splitNumbers.count * 20 > rows) {
      return ask(
          "dialect.decimal",
          splitNumbers.place()
              + ", more cells than the header: commas seem to be both the separator and the decimal"
              + " mark. Save the file with semicolons, or else",
          List.of(new Doubt.Choice("point", "such rows are damaged, and are rejected")));
    }
    long fewer = Math.min(points.count, commas.count);
    if (fewer * 5 > points.count + commas.count) {
      return ask(
          "dialect.decimal",
          points.place() + " and " + commas.place() + ": the decimal mark is not clear",
          List.of(point, comma));
    }
    if (commaSeparated() && commas.count > points.count) {
      return ask(
          "dialect.decimal",
          commas.place() + ": the comma is the separator, and may be the decimal mark too",
          List.of(comma, point));
    }
    if (points.count + commas.count == 0 && grouped.count > 0) {
      return ask(
          "dialect.decimal",
          grouped.place() + ": its mark may be a decimal mark or may group thousands",
          List.of(point, comma));
    }
    return Optional.of(commas.count > points.count ? "comma" : "point");
  }

  /// Absent when it is in doubt.
  ///
  /// @param warnings gets what was assumed
  Optional<String> timeFormat(Consumer<String> warnings) {
    if (statedFormat().isPresent()) {
      return statedFormat();
    }
    boolean both =
        clocks.containsKey(TimeFormat.DAY_FIRST) && clocks.containsKey(TimeFormat.MONTH_FIRST);
    if (both || (eitherOrder.count > 0 && orders() == 0 && eitherOrder.count * 10 > rows)) {
      return ask(
          "clock.format",
          both
              ? "some dates have the day first, and others the month"
              : eitherOrder.place() + ": all dates fit both orders of day and month",
          List.of(
              new Doubt.Choice("day-first", "the day comes first"),
              new Doubt.Choice("month-first", "the month comes first")));
    }
    TimeFormat seen =
        clocks.entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse(TimeFormat.YEAR_FIRST);
    if (seen == TimeFormat.TIME_OF_DAY && twoParts.count * 2 > rows) {
      return hoursOrMinutes();
    }
    if (compactDates.count * 10 > rows * 9 && elapsedUnit().isEmpty()) {
      return compactDate(seen);
    }
    if (seen != TimeFormat.SECONDS) {
      return Optional.of(seen.word());
    }
    Optional<String> unit = elapsedUnit().map(TimeFormat::word);
    if (unit.isPresent()) {
      return unit;
    }
    if (spreadsheetDays.count * 4 > rows) {
      return ask(
          "clock.format",
          spreadsheetDays.place() + ": the time may be a date that a spreadsheet saved as a number",
          List.of(
              new Doubt.Choice("spreadsheet-days", "it counts days since 1900"),
              new Doubt.Choice("seconds", "it counts seconds")));
    }
    warnings.accept("the time has no unit, and is read as seconds: clock.format can say otherwise");
    return Optional.of(seen.word());
  }

  /// A stopwatch begins near 0:00, and a clock seldom does.
  private Optional<String> hoursOrMinutes() {
    String unit = Column.fold(header.headings().get(header.time()).unit().orElse(""));
    if (unit.matches("m+s+|minsec")) {
      return Optional.of(TimeFormat.MINUTES_AND_SECONDS.word());
    }
    if (unit.matches("h+m+") || !twoParts.text.matches("0?0:.*")) {
      return Optional.of(TimeFormat.TIME_OF_DAY.word());
    }
    return ask(
        "clock.format",
        twoParts.place() + ": the time may count hours or minutes",
        List.of(
            new Doubt.Choice(TimeFormat.TIME_OF_DAY.word(), "hours and minutes"),
            new Doubt.Choice(TimeFormat.MINUTES_AND_SECONDS.word(), "minutes and seconds")));
  }

  /// With minutes, such a number would be a time before 1977 or after 2500.
  private Optional<String> compactDate(TimeFormat asNumber) {
    String pattern = COMPACT_PATTERN.substring(0, compactDates.text.length());
    return pattern.contains("mm")
        ? Optional.of(pattern)
        : ask(
            "clock.format",
            compactDates.place() + ": the time may be a date without separators",
            List.of(
                new Doubt.Choice(pattern, "it is a date"),
                new Doubt.Choice(asNumber.word(), "it counts seconds")));
  }

  private Optional<TimeFormat> elapsedUnit() {
    Heading heading = header.headings().get(header.time());
    String suffix =
        Column.fold(heading.name()).replaceFirst("^(?:elapsed)?(?:time(?:stamp)?)?", "");
    return switch (Heading.knownUnit(heading.unit().orElse(suffix)).orElse("")) {
      case "ms" -> Optional.of(TimeFormat.MILLISECONDS);
      case "s" -> Optional.of(TimeFormat.SECONDS);
      case "min" -> Optional.of(TimeFormat.MINUTES);
      case "h" -> Optional.of(TimeFormat.HOURS);
      default -> Optional.empty();
    };
  }

  private Optional<String> ask(String setting, String question, List<Doubt.Choice> choices) {
    doubts.add(new Doubt(setting, question, choices));
    return Optional.empty();
  }
}
