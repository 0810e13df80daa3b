package dev.millrace.tables;

import java.util.List;
import java.util.stream.Collectors;

/// Thrown when a file is ambiguous, and can't be read until the user has answered the questions
/// about it.
public final class AmbiguousFileException extends RuntimeException {
  private final List<FormatQuestion> questions;

  public AmbiguousFileException(String file, List<FormatQuestion> questions) {
    super(
        file
            + ": "
            + questions.stream().map(FormatQuestion::message).collect(Collectors.joining("; ")));
    this.questions = List.copyOf(questions);
  }

  public AmbiguousFileException(String file, FormatQuestion question) {
    this(file, List.of(question));
  }

  public List<FormatQuestion> questions() {
    return questions;
  }
}
