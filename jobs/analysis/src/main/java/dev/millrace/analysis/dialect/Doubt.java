package dev.millrace.analysis.dialect;

import java.util.List;
import java.util.stream.Collectors;

/// A question that a file leaves open.
///
/// @param id the setting that the answer changes
/// @param question with the line and the value that raise it
public record Doubt(String id, String question, List<Choice> choices) {
  /// One possible answer.
  public record Choice(String value, String meaning) {}

  /// The question, and how to answer it on the command line.
  public String message() {
    return question
        + ": add "
        + choices.stream()
            .map(choice ->
                "--answer " + quoted(id + "=" + choice.value()) + " (" + choice.meaning() + ")")
            .collect(Collectors.joining(" or "));
  }

  /// A word as a shell takes it.
  public static String quoted(String word) {
    return word.matches("[\\w.:/=+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
