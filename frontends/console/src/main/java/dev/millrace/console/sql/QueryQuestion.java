package dev.millrace.console.sql;

import dev.millrace.sql.AnswerChoice;
import dev.millrace.sql.Query;
import java.util.List;
import java.util.Optional;

/// A query's question about how to read a file, with a button for each answer.
///
/// @param query the query that the buttons run again
public record QueryQuestion(Query query, String text, List<AnswerChoice> choices) {
  /// Returns the question in a failure's message, or empty if the message offers no answers.
  static Optional<QueryQuestion> of(Query query, String message) {
    List<AnswerChoice> choices = AnswerChoice.in(message);
    String text =
        AnswerChoice.withoutChoices(message).replaceFirst("^(?:job \\S+: )?(?:sql: )?", "");
    return choices.isEmpty()
        ? Optional.empty()
        : Optional.of(new QueryQuestion(query, text, choices));
  }

  /// The answers that the user has already given, one per line.
  public String earlierAnswers() {
    return String.join("\n", query.answers().typed());
  }
}
