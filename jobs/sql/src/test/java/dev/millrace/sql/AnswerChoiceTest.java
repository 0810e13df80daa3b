package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.Answers.Question;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AnswerChoiceTest {
  @Test
  void placeholdersAndQuotedCellsAreNotAnswers() {
    String message =
        "a.csv: line 2 has 'add --answer footer=9': add --answer encoding=windows-1252 (Western: 'a) units=skip'), header=LINE or 'sheet=June 2'";
    assertThat(AnswerChoice.in(message))
        .containsExactly(
            new AnswerChoice("encoding=windows-1252", "Western: 'a) units=skip'"),
            new AnswerChoice("sheet=June 2", ""));
    assertThat(AnswerChoice.withoutChoices(message))
        .isEqualTo("a.csv: line 2 has 'add --answer footer=9'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"v", "net (€)", "it's", "a, b", "x=y", "t:mm", "a.b", "Größe"})
  void anOfferedAnswerAppliesToItsColumnAlone(String column) {
    String message =
        "why: add --answer " + Answers.forColumn(Question.COLUMN, column, "text") + " (keep it)";
    var answers = new Answers(List.of(AnswerChoice.in(message).getFirst().answer()));
    assertThat(answers.answerFor(Question.COLUMN, "a.csv", column)).contains("text");
    assertThat(answers.answerFor(Question.COLUMN, "a.csv", "other")).isEmpty();
  }

  @Test
  void aFileMayBeNamedLikeAQuestion() {
    var answers = new Answers(List.of("dates.csv:dates=text", "dates.csv:dates.born=day-first"));
    assertThat(answers.answerFor(Question.DATES, "in/dates.csv", "seen")).contains("text");
    assertThat(answers.answerFor(Question.DATES, "in/dates.csv", "Born")).contains("day-first");
    assertThat(answers.answerFor(Question.DATES, "in/other.csv", "born")).isEmpty();
  }
}
