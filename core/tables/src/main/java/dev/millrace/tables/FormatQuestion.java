package dev.millrace.tables;

import dev.millrace.base.ShellWords;
import java.util.List;
import java.util.stream.Collectors;

/// A question for the user about how to interpret an ambiguous file, such as whether its dates have
/// the day first. The user answers with `--answer ID=VALUE`.
///
/// @param id the setting that the answer changes, such as `clock.format`
/// @param question the question, including the line and the value that raised it
public record FormatQuestion(String id, String question, List<Choice> choices) {
  /// One possible answer.
  public record Choice(String value, String meaning) {}

  /// The question, and how to answer it on the command line.
  public String message() {
    return message("");
  }

  private String message(String scope) {
    return question
        + ": add "
        + choices.stream()
            .map(choice ->
                "--answer %s (%s)"
                    .formatted(
                        ShellWords.quoted(scope + id + "=" + choice.value()), choice.meaning()))
            .collect(Collectors.joining(" or "));
  }

  /// Formats the question about one of several files, and how to answer it. For the time zone, the
  /// encoding and the order of day and month, it suggests one answer for all files. Any other
  /// answer could change how the other files are read, so the suggested option names this file, as
  /// in `--answer a.csv:dialect.decimal=comma`.
  public String messageAmongOthers(String file) {
    boolean safeForAllFiles =
        id.equals("clock.zone")
            || id.equals(InvalidTextException.QUESTION)
            || choices.stream()
                .anyMatch(choice -> choice.value().equals(TimeFormat.DAY_FIRST.word()));
    return safeForAllFiles
        ? message()
            + ". For this file alone, write "
            + ShellWords.quoted(file + ":" + id + "=VALUE")
        : message(file + ":") + ". A name with * answers for several files";
  }
}
