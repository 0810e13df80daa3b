package dev.millrace.analysis.signal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A text annotation in an EDF+ file, such as a sleep stage.
///
/// @param durationSeconds the annotation's duration, or NaN if it has none
record Annotation(double seconds, double durationSeconds, String text) {
  /// Matches an EDF+ annotation list: an onset, an optional duration, and texts that each end with
  /// byte 20 (`\x14`). For example, `+30\x1515\x14Apnea\x14` starts at second 30 and, after the
  /// separator `\x15`, gives a duration of 15 seconds. Lists are separated by zero bytes.
  private static final Pattern LIST =
      Pattern.compile(
          "(?<![^\\x00])([-+]\\d{1,10}(?:\\.\\d*+)?)(?:\\x15(\\d{1,10}(?:\\.\\d*+)?))?\\x14([^\\x00]*+)");

  /// Parses the annotations in one data record.
  ///
  /// @param originSeconds the onset that becomes second 0
  static List<Annotation> parse(String lists, double originSeconds) {
    List<Annotation> found = new ArrayList<>();
    for (Matcher list = LIST.matcher(lists); list.find(); ) {
      double seconds = NumberRows.round(Double.parseDouble(list.group(1)) - originSeconds, 7);
      double duration = list.group(2) == null ? Double.NaN : Double.parseDouble(list.group(2));
      for (String text : list.group(3).split("\u0014", -1)) {
        if (!text.isBlank()) {
          found.add(new Annotation(seconds, duration, text));
        }
      }
    }
    return found;
  }
}
