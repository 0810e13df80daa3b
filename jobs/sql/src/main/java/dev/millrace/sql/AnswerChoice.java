package dev.millrace.sql;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// One of the answers that a query's question offers. Every question ends with them, as in `add
/// --answer footer=1 (leave one row out) or footer=0 (it is data)`.
///
/// @param answer a valid value for `--answer`, without shell quoting
/// @param meaning the explanation in brackets, or an empty string
public record AnswerChoice(String answer, String meaning) {
  private static final String ADVICE = "add --answer ";

  /// The groups are an answer as a shell word, and its meaning, which may end with a quoted cell.
  private static final Pattern CHOICE =
      Pattern.compile(
          "(?<![^ ])((?:'[^']*'|\\\\'|[^\\s'(),;]|,(?=\\S))++)(?: \\(([^()']*(?:'.*?')?)\\))?");

  /// Whether a message asks for an answer, even if only with a placeholder such as `header=LINE`.
  public static boolean isRequestedBy(String message) {
    return message.contains(ADVICE);
  }

  /// Returns a question without its list of answers.
  public static String withoutChoices(String message) {
    int start = message.lastIndexOf(ADVICE);
    return start < 0 ? message : message.substring(0, start).replaceFirst("[:;,]? (?:or )?$", "");
  }

  /// Returns the answers that a message offers. A placeholder such as `header=LINE` isn't one.
  public static List<AnswerChoice> in(String message) {
    int start = message.lastIndexOf(ADVICE);
    if (start < 0) {
      return List.of();
    }
    return CHOICE
        .matcher(message.substring(start + ADVICE.length()))
        .results()
        .map(found ->
            new AnswerChoice(
                found.group(1).replaceAll("'([^']*)'|\\\\(')", "$1$2"),
                Objects.requireNonNullElse(found.group(2), "")))
        .filter(choice -> Answers.isValid(choice.answer()) && !choice.answer().startsWith("FILE:"))
        .toList();
  }
}
