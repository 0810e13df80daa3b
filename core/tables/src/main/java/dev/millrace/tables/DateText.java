package dev.millrace.tables;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parsed date and time whose order of day, month and year may not be known yet. The time of day
/// may appear before, within or after the date.
///
/// @param numbers the date's three numbers, in the order in which they were written
/// @param fixedOrder present if the text itself shows the order
/// @param timed whether the text includes a time of day
/// @param microsOfDay the time since midnight, or 0 if the text has none
/// @param offset the UTC offset, if the text has one or names a known time zone
public record DateText(
    List<Integer> numbers,
    Optional<TimeFormat> fixedOrder,
    boolean timed,
    long microsOfDay,
    Optional<ZoneOffset> offset) {
  public static final long DAY_MICROS = 86_400_000_000L;

  /// The value returned for text that isn't a valid time.
  public static final long NONE = Long.MIN_VALUE;

  private static final int MAX_CHARS = 80;

  /// The template for an ISO timestamp. Each digit is the highest one allowed in its position.
  private static final String ISO_SHAPE = "9999-19-39T29:59:59";

  /// Matches a time such as `22:00`, `22:00:05.250` or `10:00 p.m.`. The groups are the hours,
  /// minutes, seconds, fraction of a second, and half of the day (`a` or `p`).
  private static final String TIME =
      "(?<h>\\d{1,3}):(?<m>[0-5]?\\d)(?::(?<s>[0-5]?\\d)(?:[.,:](?<f>\\d{1,9}))?)?(?![\\d:])"
          + "(?: ?(?<half>[ap])\\.? ?m\\b\\.?)?";

  /// Matches a time without a date, such as `[22:00]`, `22:00 Uhr` or `2 d 03:15:00`.
  private static final Pattern TIME_ONLY =
      Pattern.compile(
          "(?i)\\[?(?:(?<days>\\d{1,4}) ?d(?:ays?)?,? )?" + TIME + "(?: ?(?:h|uhr))?]?");

  /// Finds the time within a date, with its UTC offset if it has one, such as `T22:00:00+01:00`. A
  /// number that is followed by `-`, `.` or `/` is left for the date, and not taken as an offset.
  private static final Pattern TIME_IN_DATE =
      Pattern.compile(
          "(?i)(?:(?<=\\d)T|(?<!\\d))"
              + TIME
              + "(?: ?(?:UTC|GMT)?(?<offset>[-+]\\d\\d?(?::?\\d\\d)?)(?![-./\\d]))?");

  /// Matches a date followed by a time whose separators aren't colons, or that has no separators,
  /// such as `2027-03-15_22-00-00` or `20270315T220000`. The groups are the date, hours, separator,
  /// minutes, seconds, and any fraction or `Z`. The lookbehind requires a time without separators
  /// to have at least four digits.
  private static final Pattern TIME_WITHOUT_COLONS =
      Pattern.compile(
          "(.{7,}?\\d)[ T_-](\\d\\d?)([-._h]?)(\\d\\d)(?:\\3(\\d\\d))?(?<=\\d[-._h]\\d\\d|\\d{4})((?:\\.\\d+)?Z?)");

  private static final Pattern MINUTES_AND_SECONDS =
      Pattern.compile("(\\d{1,6}):([0-5]\\d(?:[.,]\\d{1,9})?)");

  /// Matches a final time zone name, such as `(Central European Time)` or `[Europe/Berlin]`.
  private static final Pattern TRAILING_ZONE_NAME =
      Pattern.compile("\\([\\p{L} ]+\\)$|\\[\\w+/\\w+]$");

  /// Matches one number or one word of a date.
  private static final Pattern PART = Pattern.compile("\\d+|\\p{L}+");

  /// Matches words in a date that are ignored: weekdays, ordinal suffixes, prepositions and unknown
  /// time zone abbreviations.
  private static final Pattern FILLER =
      Pattern.compile(
          "(?:mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?|mo|di|mi|do|fr|sa|so"
              + "|st|nd|rd|th|at|of|de|um|uhr|[年月日]|[a-z]{1,2}[sd]t");

  /// Patterns for the start of each month's name in several European languages, from January to
  /// December.
  private static final List<Pattern> MONTHS =
      Stream.of(
              "j[aä]n|ene|gen",
              "f[eé][bv]",
              "m[aä]r|mr[zt]",
              "a[pbv]r",
              "ma[yig]|mei",
              "jui?n|giu",
              "jui?l|lug",
              "aug|ago|ao[uû]",
              "se[pt]",
              "o[cktu]t",
              "nov",
              "d[eéi][cz]")
          .map(Pattern::compile)
          .toList();

  /// The UTC offsets, in hours, of the time zone abbreviations that are treated as unambiguous.
  private static final Map<String, Integer> ZONES =
      Map.ofEntries(
          Map.entry("z", 0),
          Map.entry("utc", 0),
          Map.entry("gmt", 0),
          Map.entry("bst", 1),
          Map.entry("cet", 1),
          Map.entry("cest", 2),
          Map.entry("eet", 2),
          Map.entry("eest", 3),
          Map.entry("est", -5),
          Map.entry("edt", -4),
          Map.entry("mst", -7),
          Map.entry("mdt", -6),
          Map.entry("pst", -8),
          Map.entry("pdt", -7));

  /// Whether text is a date, a time of day, or an elapsed time in minutes and seconds.
  public static boolean isTime(String text) {
    return timeOfDay(text) >= 0 || minutesAndSeconds(text) >= 0 || parse(text) != null;
  }

  /// Parses a text, or returns null when the text is not a date in any order. It first finds and
  /// removes the time of day, and then reads the date from what remains.
  public static @Nullable DateText parse(String text) {
    if (text.length() < "1/1/27".length() || text.length() > MAX_CHARS) {
      return null;
    }
    String rest =
        text.indexOf(':') >= 0
            ? TRAILING_ZONE_NAME.matcher(text).replaceFirst("")
            : withColons(text);
    Matcher time = TIME_IN_DATE.matcher(rest);
    try {
      if (!time.find()) {
        // Without a time, don't mistake a number, a list of numbers such as `1, 2, 3`, or text with
        // brackets for a date.
        return Numbers.isNumber(text) || text.matches(".*[(\\[].*|[\\d ,;]*")
            ? null
            : date(rest, /* micros= */ -1, /* writtenOffset= */ null);
      }
      // `ZoneOffset` needs two digits for the hours before a colon, so `+1:00` becomes `+01:00`.
      String offset = time.group("offset");
      return date(
          rest.substring(0, time.start()) + ' ' + rest.substring(time.end()),
          micros(time),
          offset == null ? null : ZoneOffset.of(offset.replaceFirst("^(.)(\\d:)", "$10$2")));
    } catch (DateTimeException _) {
      return null;
    }
  }

  /// Rewrites a time without colons, so that `20270315T220000` becomes `20270315 22:00:00`. Text
  /// such as `March 15 2027` is left alone, because its last number is the year rather than 20:27.
  private static String withColons(String text) {
    Matcher match = TIME_WITHOUT_COLONS.matcher(text);
    // Group 1 is the date. If it has only words and one number, as in `March 15`, it still lacks
    // its year. Group 5 is the seconds, which may be missing.
    return match.matches() && !match.group(1).matches("\\p{L}[^\\d]*\\d+")
        ? match.replaceFirst(match.group(5) == null ? "$1 $2:$4$6" : "$1 $2:$4:$5$6")
        : text;
  }

  /// Reads the three numbers of a date from text whose time has been removed. A month name counts
  /// as its number. Eight digits are read as `yyyyMMdd`, but only if there was a time. Returns null
  /// if the text isn't a valid date in any order.
  ///
  /// The order is fixed if the text has a month name (`Mar 5 27` is month first, and `5 Mar 27` is
  /// day first), or if the first number is above 31 and so must be the year.
  ///
  /// @param micros the time of day, or -1 if the text had none
  private static @Nullable DateText date(
      String text, long micros, @Nullable ZoneOffset writtenOffset) {
    List<Integer> numbers = new ArrayList<>(3);
    ZoneOffset offset = writtenOffset;
    TimeFormat order = null;
    for (Matcher parts = PART.matcher(text); parts.find(); ) {
      String part = parts.group().toLowerCase(Locale.ROOT);
      if (part.charAt(0) <= '9') {
        if (part.length() == 8 && micros >= 0) {
          numbers.addAll(List.of(digits(part, 0, 4), digits(part, 4, 6), digits(part, 6, 8)));
        } else if (part.length() <= 2 || part.length() == 4) {
          numbers.add(digits(part, 0, part.length()));
        } else {
          return null;
        }
      } else if (month(part) > 0 && order == null && numbers.size() < 2) {
        order = numbers.isEmpty() ? TimeFormat.MONTH_FIRST : TimeFormat.DAY_FIRST;
        numbers.add(month(part));
      } else if (ZONES.containsKey(part)) {
        offset = offset == null ? ZoneOffset.ofHours(ZONES.get(part)) : offset;
      } else if (!FILLER.matcher(part).matches()) {
        return null;
      }
    }
    if (numbers.size() != 3 || micros > DAY_MICROS) {
      return null;
    }
    var date =
        new DateText(
            numbers,
            Optional.ofNullable(numbers.getFirst() > 31 ? TimeFormat.YEAR_FIRST : order),
            micros >= 0,
            Math.max(0, micros),
            Optional.ofNullable(offset));
    return date.epochMicrosIn(TimeFormat.DAY_FIRST) == NONE
            && date.epochMicrosIn(TimeFormat.MONTH_FIRST) == NONE
            && date.epochMicrosIn(TimeFormat.YEAR_FIRST) == NONE
        ? null
        : date;
  }

  /// Returns the month that a word names, from 1 to 12, or 0 if it names none.
  private static int month(String word) {
    return IntStream.range(0, MONTHS.size())
            .filter(i -> MONTHS.get(i).matcher(word).lookingAt())
            .findFirst()
            .orElse(-1)
        + 1;
  }

  /// Parses the most common form, `2027-03-15T22:00:00.5Z`, many times faster than [#parse].
  ///
  /// @return microseconds since 1970, as from [#epochMicrosIn], or [#NONE] for any other form
  public static long parseIso(String text) {
    int end = text.length() - (text.endsWith("Z") ? 1 : 0);
    // The seconds may be followed by a point and one to six digits. A space may replace the `T`.
    int secondsEnd = ISO_SHAPE.length();
    if (end < secondsEnd || end == secondsEnd + 1 || end > secondsEnd + 7) {
      return NONE;
    }
    for (int i = 0; i < end; i++) {
      char shapeChar = i < secondsEnd ? ISO_SHAPE.charAt(i) : i == secondsEnd ? '.' : '9';
      char c = text.charAt(i);
      boolean digit = shapeChar >= '0' && shapeChar <= '9';
      // Where the template has a digit, require one that is no higher. Otherwise require the
      // template's separator.
      if (digit ? c < '0' || c > shapeChar : c != shapeChar && !(shapeChar == 'T' && c == ' ')) {
        return NONE;
      }
    }
    // Start with the seconds since midnight. Appending six digits of the fraction, padded with
    // zeros, turns them into microseconds.
    long micros = digits(text, 11, 13) * 3600L + digits(text, 14, 16) * 60L + digits(text, 17, 19);
    for (int i = secondsEnd + 1; i < secondsEnd + 7; i++) {
      micros = micros * 10 + (i < end ? text.charAt(i) - '0' : 0);
    }
    return micros > DAY_MICROS
        ? NONE
        : epochMicros(digits(text, 0, 4), digits(text, 5, 7), digits(text, 8, 10), micros);
  }

  private static int digits(String text, int from, int to) {
    int number = 0;
    for (int i = from; i < to; i++) {
      number = number * 10 + text.charAt(i) - '0';
    }
    return number;
  }

  /// The microseconds since midnight of a time without a date, or -1 if the text isn't one.
  public static long timeOfDay(String text) {
    Matcher match = TIME_ONLY.matcher(text);
    return match.matches() ? number(match, "days") * DAY_MICROS + micros(match) : -1;
  }

  /// The microseconds of a time such as `3:19.5`, or -1 if the text has another form.
  public static long minutesAndSeconds(String text) {
    Matcher match = MINUTES_AND_SECONDS.matcher(text);
    if (!match.matches()) {
      return -1;
    }
    double seconds = Double.parseDouble(match.group(2).replace(',', '.'));
    return Long.parseLong(match.group(1)) * 60_000_000 + Math.round(seconds * 1e6);
  }

  /// Converts a match of `TIME` to microseconds since midnight.
  private static long micros(Matcher match) {
    long hour = number(match, "h");
    if (match.group("half") != null) {
      hour = hour % 12 + (match.group("half").equalsIgnoreCase("p") ? 12 : 0);
    }
    long seconds = (hour * 60 + number(match, "m")) * 60 + number(match, "s");
    String fraction = Objects.requireNonNullElse(match.group("f"), "");
    // A fraction after a colon is a count of milliseconds, so `10:00:00:5` ends in 5 ms rather than
    // 500 ms.
    boolean millis =
        !fraction.isEmpty()
            && fraction.length() < 3
            && match.group().charAt(match.start("f") - match.start() - 1) == ':';
    return seconds * 1_000_000
        + (millis ? number(match, "f") * 1000 : digits(fraction + "000000", 0, 6));
  }

  private static long number(Matcher match, String group) {
    return Long.parseLong(Objects.requireNonNullElse(match.group(group), "0"));
  }

  /// Returns the date's microseconds since 1970, ignoring the offset. The numbers are read in
  /// `fixedOrder` if it is present, and otherwise in the `stated` order. Returns [#NONE] if the
  /// date is invalid in that order. Two-digit years mean 1969 to 2068.
  public long epochMicrosIn(TimeFormat stated) {
    TimeFormat order = fixedOrder.orElse(stated);
    boolean yearFirst = order == TimeFormat.YEAR_FIRST;
    int year = numbers.get(yearFirst ? 0 : 2);
    int month = numbers.get(order == TimeFormat.MONTH_FIRST ? 0 : 1);
    int day = numbers.get(yearFirst ? 2 : order == TimeFormat.MONTH_FIRST ? 1 : 0);
    return epochMicros(
        year < 69 ? year + 2000 : year < 100 ? year + 1900 : year, month, day, microsOfDay);
  }

  private static long epochMicros(int year, int month, int day, long microsOfDay) {
    return month >= 1 && month <= 12 && YearMonth.of(year, month).isValidDay(day)
        ? LocalDate.of(year, month, day).toEpochDay() * DAY_MICROS + microsOfDay
        : NONE;
  }
}
