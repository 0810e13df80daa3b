package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Units;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Table;
import dev.millrace.tables.TableStart;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The metadata found in the title lines above a table's data, such as `Sampling rate: 250 Hz`.
///
/// @param rows the number of rows that look like data but belong to the title
/// @param perSecond the sampling rate
/// @param start the date and time of the first sample
/// @param names the column names, for a table without a header
/// @param unit the unit of such a table's only column, or empty
record Title(
    int rows, OptionalDouble perSecond, Optional<String> start, List<String> names, String unit) {
  private static final int MAX_LINE_CHARS = 4000;

  /// Captures a number with a decimal point or comma, which must not be the tail of a longer one.
  private static final String NUMBER = "(?<![\\d.])(\\d{1,9}(?:[.,]\\d{1,20})?)";

  /// Matches what comes between a label and its value, in plain text, CSV or JSON.
  private static final String KEY_VALUE_SEPARATOR = "\"?\\s*[:=,;\\t][\\s:=\\[\"]*";

  /// Matches a labelled sampling rate, as in `Sampling rate: 250` or `fs = 1 kHz`. A number
  /// followed by a unit of time, as in `Sample rate: 4 ms`, is left to `INTERVAL`. This pattern and
  /// the following ones also accept German labels, such as `Abtastrate`.
  private static final Pattern RATE =
      Pattern.compile(
          "(?i)(?:sampl(?:e|ing)[ _]?(?:rate|freq[a-z]*)|\\bfs\\b|\\bsrate|abtast[a-z]+)(?:[\\W_]|hz|in){1,12}?"
              + NUMBER
              + " ?(k?)(?![\\d.]| ?(?:ms|s|sec[a-z]*|min[a-z]*)\\b)");

  /// Matches a frequency without a label, such as `250 Hz`, unless the line describes a filter or
  /// the mains, as `Notch: 50 Hz` does.
  private static final Pattern HERTZ =
      Pattern.compile(
          "(?i)^(?!.*(?:filt|pass|notch|mains|band|cut)).*?"
              + NUMBER
              + "\\h?(k?)(?:hz|hertz|samples?/s)");

  /// Matches the time between samples, as in `Interval: 4 ms`.
  private static final Pattern INTERVAL =
      Pattern.compile(
          "(?i)(?:(?:interval|period|sampl(?:e|ing) rate)\\W{1,5}|^)"
              + NUMBER
              + " ?(ms|msec|s|sec|seconds?|min|minutes?)\\b");

  /// Matches the start time, as in `Start time: 2027-03-15 22:00:00`.
  private static final Pattern START =
      Pattern.compile(
          "(?i)^\\W*(?:start|record|begin|aufzeichnung)[a-z _]*"
              + KEY_VALUE_SEPARATOR
              + "([^\"]*\\w)");

  /// Matches a list of column names, as in `Channels: I, II` or `"labels": ["I", "II"]`.
  private static final Pattern NAMES =
      Pattern.compile(
          "(?i)(?:^\\W*|\")(?:labels|columns?|channels?|signals?|leads?|ableitung)"
              + KEY_VALUE_SEPARATOR
              + "(\\p{L}[^]]*)");

  /// Matches the name in one entry of a YAML list of channels.
  private static final Pattern LISTED_NAME =
      Pattern.compile("(?i)^[\\s-]+(?:name|label): ?[\"']?([^\"']*[^\"'\\s])");

  /// Matches a JSON list of sensors, as in `"sensor": ["ECG", "EDA"]`.
  private static final Pattern SENSORS =
      Pattern.compile("(?i)\"sensors?" + KEY_VALUE_SEPARATOR + "([^]]*)");

  /// Matches a unit, as in `Unit: mV`.
  private static final Pattern UNIT =
      Pattern.compile("(?i)^\\W*(?:units?|einheit)" + KEY_VALUE_SEPARATOR + "([^\\s,;\"]+)");

  static Title of(TableStart start) {
    return parseWristbandPreamble(start)
        .orElseGet(() ->
            ofLines(
                Stream.concat(start.title().stream().map(Rows.Line::text), start.units().stream())
                    .filter(line -> line.length() < MAX_LINE_CHARS)
                    .map(line -> line.replaceAll(" {2,}", " "))
                    .toList()));
  }

  /// Extracts the metadata from title lines. The sampling rate comes from a labelled rate, or else
  /// from any frequency in Hz, or else from the time between samples.
  private static Title ofLines(List<String> lines) {
    // In each pattern, group 1 is the number. Group 2 is the `k` of kHz, or the interval's unit.
    OptionalDouble rate =
        find(lines, RATE)
            .or(() -> find(lines, HERTZ))
            .map(match -> number(match.group(1)) * (match.group(2).isEmpty() ? 1 : 1000))
            .or(() ->
                find(lines, INTERVAL)
                    .flatMap(match ->
                        Units.ofTime(match.group(2))
                            .map(unit -> 1e6 / (number(match.group(1)) * unit.unitMicros()))))
            .stream()
            .mapToDouble(number -> number)
            .filter(Title::isRate)
            .findFirst();
    List<String> names = new ArrayList<>(list(lines, NAMES));
    if (names.isEmpty()) {
      lines.stream()
          .map(LISTED_NAME::matcher)
          .filter(Matcher::find)
          .forEach(match -> names.add(match.group(1)));
    }
    // If the title lists sensors, their names replace the last column names, because the sensors'
    // columns come after the device's own.
    List<String> sensors = list(lines, SENSORS);
    for (int i = 1; i <= Math.min(sensors.size(), names.size()); i++) {
      names.set(names.size() - i, sensors.get(sensors.size() - i));
    }
    return new Title(
        /* rows= */ 0,
        rate,
        find(lines, START).map(match -> match.group(1)).filter(Title::isUnambiguousDateTime),
        names,
        find(lines, UNIT).map(match -> match.group(1)).orElse(""));
  }

  /// Parses the preamble of a wristband export, whose first row begins with the start time. If all
  /// cells of that row are the same, the second row holds the sampling rate. Otherwise the rest of
  /// the first row holds column names, and the first column is the time in seconds.
  ///
  /// For example, the rows `1700000000,1700000000` and `32,32` mean that two signals start at that
  /// Unix time, with 32 samples per second. The row `1700000000,IBI` gives the same start, and the
  /// columns `Time [s]` and `IBI`.
  private static Optional<Title> parseWristbandPreamble(TableStart table) {
    if (!table.names().isEmpty() || table.data().size() < 2) {
      return Optional.empty();
    }
    List<String> first = table.data().getFirst().cells();
    double seconds = number(first.getFirst());
    double next = number(table.data().get(1).cells().getFirst());
    // Take a number for a Unix time if it falls between 2001 and 2096. Otherwise, the cell must
    // spell out a date and time.
    String start =
        seconds > 1e9 && seconds < 4e9
            ? Instant.ofEpochMilli(Math.round(seconds * 1000)).toString()
            : first.getFirst();
    if (!isUnambiguousDateTime(start) || !isRate(next)) {
      return Optional.empty();
    }
    return Optional.of(
        Set.copyOf(first).size() == 1
            ? new Title(
                /* rows= */ 2,
                OptionalDouble.of(next),
                Optional.of(start),
                /* names= */ List.of(),
                /* unit= */ "")
            : new Title(
                /* rows= */ 1,
                OptionalDouble.empty(),
                Optional.of(start),
                Stream.concat(Stream.of("Time [s]"), first.stream().skip(1)).toList(),
                /* unit= */ ""));
  }

  private static boolean isRate(double perSecond) {
    return perSecond >= 1e-6 && perSecond <= 1e6;
  }

  /// Whether the text is a date with a time of day, in which day and month can't be confused.
  private static boolean isUnambiguousDateTime(String text) {
    DateText date = DateText.parse(text);
    return date != null && date.timed() && date.fixedOrder().isPresent();
  }

  private static double number(String text) {
    return Numbers.parse(text.replace(',', '.'), '.');
  }

  private static Optional<Matcher> find(List<String> lines, Pattern pattern) {
    return lines.stream().map(pattern::matcher).filter(Matcher::find).findFirst();
  }

  private static List<String> list(List<String> lines, Pattern pattern) {
    return find(lines, pattern).stream()
        .flatMap(match -> Stream.of(match.group(1).split("[,;\t\"]", -1)))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /// Returns the table's column headings. An unnamed column is named after its position, such as
  /// `column 3`.
  List<Heading> headings(Table table) {
    int width = table.names().size();
    // Use the title's names if the table has no header, and there is one name for each column.
    List<String> written =
        table.start().names().isEmpty() && names.size() == width ? names : table.names();
    List<String> units = width == 1 && !unit.isEmpty() ? List.of(unit) : table.start().units();
    return IntStream.range(0, width)
        .mapToObj(i ->
            Heading.of(written.get(i).isEmpty() ? "column " + (i + 1) : written.get(i))
                .withUnit(i < units.size() ? units.get(i) : ""))
        .toList();
  }
}
