package dev.millrace.analysis.table;

import dev.millrace.analysis.template.TimeFormat;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A date and time as it is written, before the order of day, month and year is known.
///
/// @param numbers the three numbers of the date, as they are written
/// @param fixedOrder present when the text itself shows the order
record DateText(
    List<Integer> numbers,
    Optional<TimeFormat> fixedOrder,
    long microsOfDay,
    Optional<ZoneOffset> offset) {
  static final long DAY_MICROS = 86_400_000_000L;

  /// Each digit is the highest that may stand in its place.
  private static final String ISO_SHAPE = "9999-99-99T99:59:59";

  private static final String TIME =
      "(?<h>\\d{1,3}):(?<m>[0-5]\\d)(?::(?<s>[0-5]\\d)(?:[.,](?<f>\\d{1,9}))?)?(?: ?(?<half>[ap])\\.?m\\.?)?";
  private static final Pattern TIME_ONLY = Pattern.compile(TIME, Pattern.CASE_INSENSITIVE);
  private static final Pattern MINUTES_AND_SECONDS =
      Pattern.compile("(\\d{1,6}):([0-5]\\d(?:[.,]\\d{1,9})?)");
  private static final Pattern DATE =
      Pattern.compile(
          "(\\d{1,4}|[a-z]{3,9})[-/. ]{1,2}(\\d{1,2}|[a-z]{3,9})[-/., ]{1,2}(\\d{1,4})(?:(?:T|,? +)"
              + TIME
              + " ?(?<offset>Z|UTC|GMT|[-+]\\d\\d(?::?\\d\\d)?)?)?",
          Pattern.CASE_INSENSITIVE);
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");

  /// Null when the text is not a date.
  static @Nullable DateText parse(String text) {
    if (hasIsoShape(text)) {
      long seconds =
          digits(text, 11, 13) * 3600L + digits(text, 14, 16) * 60L + digits(text, 17, 19);
      return seconds * 1_000_000 > DAY_MICROS
          ? null
          : new DateText(
              List.of(digits(text, 0, 4), digits(text, 5, 7), digits(text, 8, 10)),
              Optional.of(TimeFormat.YEAR_FIRST),
              seconds * 1_000_000,
              text.endsWith("Z") ? Optional.of(ZoneOffset.UTC) : Optional.empty());
    }
    Matcher match = DATE.matcher(text);
    if (!match.matches()) {
      return null;
    }
    Optional<TimeFormat> order = Optional.empty();
    if (match.group(1).length() == 4 && Character.isDigit(text.charAt(0))) {
      order = Optional.of(TimeFormat.YEAR_FIRST);
    } else if (Character.isLetter(match.group(1).charAt(0))) {
      order = Optional.of(TimeFormat.MONTH_FIRST);
    } else if (Character.isLetter(match.group(2).charAt(0))) {
      order = Optional.of(TimeFormat.DAY_FIRST);
    }
    if (Stream.of(match.group(1), match.group(2))
        .anyMatch(part -> Character.isLetter(part.charAt(0)) && number(part) == 0)) {
      return null;
    }
    long micros = match.group("h") == null ? 0 : micros(match);
    try {
      return micros > DAY_MICROS
          ? null
          : new DateText(
              List.of(number(match.group(1)), number(match.group(2)), number(match.group(3))),
              order,
              micros,
              Optional.ofNullable(match.group("offset"))
                  .map(zone ->
                      Character.isLetter(zone.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(zone)));
    } catch (DateTimeException e) {
      return null;
    }
  }

  /// The most common form is read without the pattern, which is slow.
  private static boolean hasIsoShape(String text) {
    if (text.length() != ISO_SHAPE.length() + (text.endsWith("Z") ? 1 : 0)) {
      return false;
    }
    for (int i = 0; i < ISO_SHAPE.length(); i++) {
      char most = ISO_SHAPE.charAt(i);
      char c = text.charAt(i);
      boolean fits =
          Character.isDigit(most) ? c >= '0' && c <= most : c == most || (most == 'T' && c == ' ');
      if (!fits) {
        return false;
      }
    }
    return true;
  }

  private static int digits(String text, int from, int to) {
    int number = 0;
    for (int i = from; i < to; i++) {
      number = number * 10 + text.charAt(i) - '0';
    }
    return number;
  }

  /// The microseconds since midnight of a time without a date, or -1.
  static long timeOfDay(String text) {
    Matcher match = TIME_ONLY.matcher(text);
    return match.matches() ? micros(match) : -1;
  }

  /// The microseconds of a time such as `3:19.5`, or -1.
  static long minutesAndSeconds(String text) {
    Matcher match = MINUTES_AND_SECONDS.matcher(text);
    if (!match.matches()) {
      return -1;
    }
    double seconds = Double.parseDouble(match.group(2).replace(',', '.'));
    return Long.parseLong(match.group(1)) * 60_000_000 + Math.round(seconds * 1e6);
  }

  private static long micros(Matcher match) {
    long hour = Long.parseLong(match.group("h"));
    if (match.group("half") != null) {
      hour = hour % 12 + (match.group("half").equalsIgnoreCase("p") ? 12 : 0);
    }
    long minutes = hour * 60 + Long.parseLong(match.group("m"));
    long seconds = minutes * 60 + Long.parseLong(Objects.requireNonNullElse(match.group("s"), "0"));
    String fraction = Objects.requireNonNullElse(match.group("f"), "") + "000000";
    return seconds * 1_000_000 + Long.parseLong(fraction.substring(0, 6));
  }

  private static int number(String text) {
    return Character.isDigit(text.charAt(0))
        ? Integer.parseInt(text)
        : MONTHS.indexOf(text.substring(0, 3).toLowerCase(Locale.ROOT)) + 1;
  }

  /// The time in an order, or null when that gives no date. Years of two digits are 1969 to 2068.
  @Nullable LocalDateTime in(TimeFormat stated) {
    TimeFormat order = fixedOrder.orElse(stated);
    boolean yearFirst = order == TimeFormat.YEAR_FIRST;
    int year = numbers.get(yearFirst ? 0 : 2);
    int month = numbers.get(order == TimeFormat.MONTH_FIRST ? 0 : 1);
    int day = numbers.get(yearFirst ? 2 : order == TimeFormat.MONTH_FIRST ? 1 : 0);
    try {
      return LocalDate.of(year < 69 ? year + 2000 : year < 100 ? year + 1900 : year, month, day)
          .atStartOfDay()
          .plusNanos(microsOfDay * 1000);
    } catch (DateTimeException e) {
      return null;
    }
  }
}
