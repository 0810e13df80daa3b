package dev.millrace.analysis.template;

import dev.millrace.tables.TimeFormat;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognizes the many spellings of common measurement units in column headings, and maps each to
/// one canonical form. For example, `bpm` and `per min` both become `/min`.
public final class Units {
  /// Matches the canonical spellings. The last alternative matches a date or time format that a
  /// heading gives in place of a unit, such as `hh:mm:ss`.
  private static final Pattern KNOWN =
      Pattern.compile(
          "l?/min|%|°[cf]|k|mmhg|kpa|cmh2o|hz|[mμ]?v|mg/dl|mmol/l|kg|lbs?|cm|ml|[mμn]?s|min|h|days|[hmsdy:./-]{5,}");

  private static final Pattern IGNORED = Pattern.compile("[\\[\\](){} ]");

  /// Other spellings, each with its canonical form. They are tried in order, on lower-case text
  /// without spaces or brackets. Two of the patterns need examples:
  ///
  /// - `/min` is written as `beats/min`, `min-1` or `bpm`. A flow or dose such as `ml/min` or
  ///   `mcg/kg/min` doesn't match.
  /// - A temperature is written as `degc`, `oc` or `fahrenheit`. In the canonical form, `$1` stands
  ///   for the `c` or `f`.
  private static final List<Map.Entry<Pattern, String>> SPELLINGS =
      List.of(
          spelling("l/min|lpm", "l/min"),
          spelling("(?!m?l/|[mμu]c?g/).*(?:/min|permin).*|min.{1,2}1|(?:b|r|br)?pm", "/min"),
          spelling("(?:[°o?]|deg(?:rees?|\\.)?)?([cf])(?:el|elsius|ahrenheit)?", "°$1"),
          spelling("percent(?:age)?|pct", "%"),
          spelling("uv|microvolts?", "μv"),
          spelling("millivolts?", "mv"),
          spelling("volts?", "v"),
          spelling("nanos(?:econds?)?", "ns"),
          spelling("us(?:ec)?|micros(?:econds?)?", "μs"),
          spelling("msecs?|millis(?:ec(?:ond)?s?)?", "ms"),
          spelling("sec(?:ond)?s?", "s"),
          spelling("min(?:ute)?s?", "min"),
          spelling("hours?|hrs", "h"),
          spelling("day", "days"));

  private static final Map<String, TimeFormat> OF_TIME =
      Map.of(
          "ns",
          TimeFormat.NANOSECONDS,
          "μs",
          TimeFormat.MICROSECONDS,
          "ms",
          TimeFormat.MILLISECONDS,
          "s",
          TimeFormat.SECONDS,
          "min",
          TimeFormat.MINUTES,
          "h",
          TimeFormat.HOURS,
          "days",
          TimeFormat.DAYS);

  /// Matches the words around the unit in `in ms` or `minutes since admission`.
  private static final Pattern AROUND_TIME_UNIT =
      Pattern.compile("(?i)^(?:in|elapsed|unix|epoch) |(?:,| since| from| after| elapsed)\\b.*");

  /// Matches a *clock tick*: a multiple or fraction of a time unit, in which a column counts time.
  /// Besides `unit`, it has three optional groups:
  ///
  /// - `times` is a multiplier, as in `0.1 s` or `10 ms`. It must be a power of ten, because in a
  ///   heading like `4 ms` the number is more likely the sampling interval.
  /// - `before` is a divisor before the unit, as in `1/256 s`.
  /// - `after` is a divisor after the unit, as in `s/256`.
  private static final Pattern TICK =
      Pattern.compile(
          "[x×*]? ?(?<times>10{0,6}|0[.,]0{0,6}1)? ?(?:/ ?(?<before>[1-9]\\d{0,8})(?:th)?)? ?(?<unit>\\p{L}+)(?: ?/ ?(?<after>[1-9]\\d{0,8}))?");

  private Units() {}

  private static Map.Entry<Pattern, String> spelling(String written, String unit) {
    return Map.entry(Pattern.compile(written), unit);
  }

  /// Returns the canonical, lower-case spelling of a well-known unit, or empty for any other text.
  public static Optional<String> canonical(String written) {
    if (written.isEmpty() || written.length() > 40) {
      return Optional.empty();
    }
    String unit =
        IGNORED
            .matcher(Normalizer.normalize(written, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT))
            .replaceAll("");
    if (KNOWN.matcher(unit).matches()) {
      return Optional.of(unit);
    }
    for (Map.Entry<Pattern, String> spelling : SPELLINGS) {
      Matcher match = spelling.getKey().matcher(unit);
      if (match.matches()) {
        return Optional.of(
            match.groupCount() == 0
                ? spelling.getValue()
                : spelling.getValue().replace("$1", match.group(1)));
      }
    }
    return Optional.empty();
  }

  /// Returns a key for comparing units, which is equal for all spellings of a unit, even one that
  /// is not well known.
  public static String comparisonKey(String written) {
    return canonical(written).orElseGet(() -> Column.normalizeName(written));
  }

  /// Returns the format of times that are counted in the given unit, such as `ms`, or empty if it
  /// is not a unit of time.
  public static Optional<TimeFormat> ofTime(String written) {
    return canonical(AROUND_TIME_UNIT.matcher(written).replaceAll("")).map(OF_TIME::get);
  }

  /// Returns the length in seconds of a clock tick such as `s/256` or `10 ms`. Returns empty for a
  /// plain unit that [#ofTime] recognizes, for a tick of one second or more, and for any other
  /// text.
  public static Optional<Double> tickSeconds(String written) {
    String text =
        AROUND_TIME_UNIT
            .matcher(written.toLowerCase(Locale.ROOT))
            .replaceAll("")
            .replaceFirst("^(?:cs|centisec(?:ond)?s?)$", "s/100")
            .replaceFirst("^(?:ds|decisec(?:ond)?s?)$", "s/10");
    Matcher tick = TICK.matcher(text);
    if (!tick.matches() || ofTime(text).isPresent()) {
      return Optional.empty();
    }
    double factor = factor(tick, "times") / factor(tick, "before") / factor(tick, "after");
    return ofTime(tick.group("unit"))
        .map(unit -> factor * unit.unitMicros() / 1e6)
        .filter(seconds -> seconds < 1);
  }

  /// Returns the number in a group of [#TICK], or 1 if the group is absent.
  private static double factor(Matcher tick, String group) {
    return tick.group(group) == null ? 1 : Double.parseDouble(tick.group(group).replace(',', '.'));
  }
}
