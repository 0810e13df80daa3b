package dev.millrace.console.analyses;

import dev.millrace.console.frame.Form;
import dev.millrace.tables.FormatQuestion;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A question on the console's analysis form about how to read one or more recordings, such as
/// their time zone. It holds the answers from the submitted form. An answer for one file overrides
/// the answer for all files.
public final class FormatQuestionField {
  /// Limits the number of per-file answers, because a form can only have so many fields.
  private static final int MAX_PER_FILE_ANSWERS = 200;

  private final FormatQuestion formatQuestion;
  private final Form form;
  private final Set<String> files = new LinkedHashSet<>();

  /// @param question the question as worded for the first file that raised it
  FormatQuestionField(FormatQuestion question, Form form) {
    this.formatQuestion = question;
    this.form = form;
  }

  /// Returns the name of the form field for a question. Questions with the same choices share a
  /// field.
  static String field(FormatQuestion question) {
    // The choices for `clock.rate` are example rates that depend on the column meanings. Compare
    // only the first, which is enough to tell which kind of rate question this is.
    int compared = question.id().equals("clock.rate") ? 1 : question.choices().size();
    return "answer-"
        + question.id()
        + "-"
        + AnalysisPlan.digest(
            question.choices().stream()
                .limit(compared)
                .map(FormatQuestion.Choice::value)
                .toList()
                .toString());
  }

  public String field() {
    return field(formatQuestion);
  }

  /// The field with the answer for one file.
  public String field(String file) {
    return "own-" + AnalysisPlan.digest(field() + file);
  }

  /// The field for an answer that is not among the choices.
  public String otherField() {
    return field() + "-other";
  }

  /// Adds a file that raises the question, and returns its answer.
  Optional<String> addFileAndGetAnswer(String file) {
    files.add(file);
    return answer(file);
  }

  /// Returns the first valid answer among the file's own field, the field for another answer, and
  /// the field for all files. An answer must be one of the choices, unless those are only examples,
  /// in which case any text is valid.
  private Optional<String> answer(String file) {
    return Stream.of(field(file), otherField(), field())
        .map(name -> form.text(name).strip())
        .filter(text ->
            otherLabel().isPresent()
                ? !text.isEmpty()
                : formatQuestion.choices().stream()
                    .anyMatch(choice -> choice.value().strip().equals(text)))
        .findFirst();
  }

  /// Whether any file that raised the question still lacks an answer.
  public boolean open() {
    return files.stream().map(this::answer).anyMatch(Optional::isEmpty);
  }

  public FormatQuestion formatQuestion() {
    return formatQuestion;
  }

  public List<String> files() {
    return List.copyOf(files);
  }

  /// Returns the files for which the page offers an individual answer.
  public List<String> singleFiles() {
    return files.stream().limit(files.size() > 1 ? MAX_PER_FILE_ANSWERS : 0).toList();
  }

  public boolean hasSingleAnswers() {
    return files.stream().anyMatch(file -> form.optional(field(file)).isPresent());
  }

  public String title() {
    return switch (formatQuestion.id()) {
      case "clock.format" -> "What is the date and time format?";
      case "clock.rate" -> "How many rows are there per second?";
      case "clock.zone" -> "In which time zone was it recorded?";
      case "dialect.decimal" -> "What is the decimal separator?";
      case "dialect.encoding" -> "What is the character encoding?";
      case "dialect.sheet" -> "Which sheet has the recording?";
      case "person" -> "Which column identifies the person?";
      default -> "How should this be read?";
    };
  }

  /// Returns the label of the field for another answer, if the choices are only examples.
  public Optional<String> otherLabel() {
    return Optional.ofNullable(
        Map.of(
                "clock.rate",
                "Another rate",
                "clock.zone",
                "Another zone",
                "dialect.encoding",
                "Another encoding")
            .get(formatQuestion.id()));
  }
}
