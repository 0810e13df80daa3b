package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.tables.CsvWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Formats times and numbers for findings, which are the sentences that tell a reader what the
/// analysis of a patient's recording found. An instance formats the times of one recording.
public final class FindingFormatter {
  /// Matches a time of day such as `03:14:07` or `2026-03-01T03:14:07Z`. Group 1 is the date, if
  /// there is one, and group 2 is the hours and minutes.
  private static final Pattern CLOCK =
      Pattern.compile("(?:(\\d{4}-\\d\\d-\\d\\d)T)?(\\d\\d:\\d\\d).*");

  private static final double DAY_SECONDS = 86_400;
  private static final int MAX_LISTED_NAMES = 10;

  private final RecordingClock clock;
  private final boolean withDate;

  /// @param seconds the length of one person's part of the recording, or 0 if it is unknown. If it
  ///   exceeds a day, times include their date
  public FindingFormatter(RecordingClock clock, double seconds) {
    this.clock = clock;
    this.withDate = seconds > DAY_SECONDS;
  }

  /// Formats a duration, with less precision the longer it is: `3.6 s`, `45 s`, `2 min 05 s`, `12
  /// min` or `6 h 02 min`.
  public static String duration(double seconds) {
    long wholeSeconds = Math.round(seconds);
    long minutes = Math.round(seconds / 60);
    if (wholeSeconds < 60) {
      return (wholeSeconds < 10 ? number(seconds) : Long.toString(wholeSeconds)) + " s";
    }
    if (minutes < 10 && wholeSeconds % 60 != 0) {
      return String.format(Locale.ROOT, "%d min %02d s", wholeSeconds / 60, wholeSeconds % 60);
    }
    return minutes < 60
        ? minutes + " min"
        : String.format(Locale.ROOT, "%d h %02d min", minutes / 60, minutes % 60);
  }

  /// A number with at most one decimal.
  public static String number(double value) {
    return CsvWriter.plain(Math.rint(value * 10) / 10);
  }

  public static String percent(double share) {
    return Math.round(100 * share) + " %";
  }

  /// Formats the time of a value, such as `at 03:14`. If the recording has no time of day, gives
  /// the elapsed time instead, such as `at 12 min`.
  public String at(Report.Point point) {
    Matcher time = CLOCK.matcher(clock.formatIfSeconds(point.time()));
    if (!time.matches()) {
      return "at " + (point.seconds() < 0 ? "-" : "") + duration(Math.abs(point.seconds()));
    }
    return "at "
        + time.group(2)
        + (time.group().endsWith("Z") ? " UTC" : "")
        + (withDate && time.group(1) != null ? " on " + time.group(1) : "");
  }

  /// An episode, such as `SpO2 under 90 for 12 min; lowest 62 at 03:14`.
  public String episode(String vitalSign, Report.Episode episode) {
    return describeLimitCrossing(vitalSign, episode.low(), episode.limit(), episode.seconds())
        + describeExtreme(episode.low(), episode.worst());
  }

  /// Returns a text such as `for 14 min, beginning at 03:14`.
  String describePeriod(Report.Stretch stretch) {
    return (stretch.untilEnd() ? "for the last " : "for ")
        + duration(stretch.seconds())
        + ", beginning "
        + at(stretch.from());
  }

  /// Quotes text from the recording with the time at which it first appears: `"APN" at 03:14`.
  String quote(Report.Quote quote) {
    return "\"" + quote.text() + "\" " + at(quote.first());
  }

  /// Returns a text such as `SpO2 under 90 for 12 min`.
  static String describeLimitCrossing(String vitalSign, boolean low, double limit, double seconds) {
    return vitalSign
        + (low ? " under " : " over ")
        + CsvWriter.plain(limit)
        + (seconds > 0 ? " for " + duration(seconds) : "");
  }

  /// Returns a text such as `; lowest 62 at 03:14`.
  String describeExtreme(boolean low, Report.Point point) {
    return (low ? "; lowest " : "; highest ")
        + CsvWriter.plain(Math.rint(point.value() * 100) / 100)
        + " "
        + at(point);
  }

  /// Joins names as in a sentence: `HR, RESP and SpO2`.
  static String joinNames(List<String> names) {
    return names.size() == 1
        ? names.getFirst()
        : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
  }

  /// Returns a sentence that suggests another analysis template, if the report found one that may
  /// fit the data better.
  public static Optional<String> templateSuggestion(Report report) {
    return report
        .proposedTemplate()
        .map(name ->
            "the template '%s' was used, and '%s' may fit these data better"
                .formatted(report.template(), name));
  }

  /// Returns a text of the form `Checked: A, B. Not checked: C.`, leaving out an empty list.
  public static String describeWhatWasChecked(Assessment assessment) {
    return (labelledList("Checked", assessment.checked())
            + labelledList("Not checked", assessment.notChecked()))
        .strip();
  }

  private static String labelledList(String label, List<String> names) {
    return names.isEmpty() ? "" : label + ": " + String.join(", ", shortened(names)) + ". ";
  }

  /// Truncates a long list of names, replacing the rest with their count.
  static List<String> shortened(List<String> names) {
    return names.size() <= MAX_LISTED_NAMES
        ? names
        : Stream.concat(
                names.stream().limit(MAX_LISTED_NAMES),
                Stream.of((names.size() - MAX_LISTED_NAMES) + " more"))
            .toList();
  }
}
