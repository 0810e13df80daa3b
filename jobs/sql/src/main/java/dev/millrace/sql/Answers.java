package dev.millrace.sql;

import static java.util.stream.Collectors.joining;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.KeyPattern;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The user's `--answer` options for a SQL query. If a file can be read in more than one way, the
/// query stops with a question, and the user reruns it with an answer such as `decimal=comma`. Each
/// answer has the form `NAME=VALUE`, or `FILE:NAME=VALUE` to apply only to files whose names match
/// a pattern. If several apply, the last one wins.
///
/// @param typed the answers as the user typed them
public record Answers(List<String> typed) {
  private static final Pattern FORM =
      Pattern.compile("(?s)(?:(?<file>.+):)?(?<name>[a-z-]+)=(?<value>.+)");

  /// The questions that can be answered, each with the pattern that a valid answer must match.
  public enum Question {
    SEPARATOR("tab|[^\"\\r\\n]", "one character, or tab"),
    DECIMAL("point|comma", "point or comma"),
    ENCODING("[A-Za-z0-9][\\w.-]*", "a name such as utf-8 or windows-1252"),
    DATES("day-first|month-first|year-first|text", "day-first, month-first, year-first or text"),
    HEADER("none|[1-9]\\d{0,2}", "the number of its line, or none"),
    FOOTER("\\d{1,2}", "the number of rows to leave out at the end"),
    /// What to do with a row below the header that has words in otherwise numeric columns.
    UNITS("skip|keep", "skip or keep"),
    /// What to do with rows that have too few cells.
    SHORT_ROWS("fill|skip", "fill or skip"),
    /// Whether each row begins with a name that has no cell in the header, as in files from R.
    ROW_NAMES("yes|no", "yes or no"),
    SHEET(".+", "the name of a sheet"),
    /// How to read a column that mixes types which can't be merged safely.
    TYPES("convert|text", "convert or text"),
    /// How to read Parquet durations that have nanosecond precision.
    DURATIONS("seconds|intervals", "seconds or intervals"),
    /// What to do with a file that might not belong to the table.
    FILE("skip|keep", "skip or keep");

    private final String pattern;
    private final String choices;

    Question(String pattern, String choices) {
      this.pattern = pattern;
      this.choices = choices;
    }

    String optionName() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Validates the answers.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public Answers {
    typed = List.copyOf(typed);
    typed.forEach(Answers::validate);
  }

  /// Returns the answer to a question for the file whose name in the query is `label`, if there is
  /// one.
  public Optional<String> answerFor(Question question, String label) {
    return typed.reversed().stream()
        .map(FORM::matcher)
        .filter(answer -> answer.matches() && answer.group("name").equals(question.optionName()))
        .filter(answer ->
            answer.group("file") == null
                || new KeyPattern("**/" + answer.group("file")).matches("/" + label))
        .map(answer -> answer.group("value"))
        .findFirst();
  }

  private static void validate(String answer) {
    Matcher parts = FORM.matcher(answer);
    String name = parts.matches() ? parts.group("name") : "";
    Question question =
        Stream.of(Question.values())
            .filter(one -> one.optionName().equals(name))
            .findFirst()
            .orElseThrow(() ->
                invalid(
                    answer,
                    "NAME=VALUE, with one of the names "
                        + Stream.of(Question.values())
                            .map(Question::optionName)
                            .collect(joining(", "))));
    String value = parts.group("value");
    if (!value.matches(question.pattern)
        || (question == Question.ENCODING && !Charset.isSupported(value))) {
      throw invalid(answer, question.choices);
    }
  }

  private static MillraceException invalid(String answer, String form) {
    return MillraceException.invalid(
        "--answer '" + Text.printable(answer) + "': not valid: use " + form);
  }
}
