package dev.millrace.console.frame;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageSentencesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "column 'x' is read as HR: if that is wrong, add --answer 'columns.x=none'|Column 'x' is read as HR.",
        "bed--1.csv: it has no time: add --answer a=b (one: two) or --answer a=c|bed--1.csv: it has no time.",
        "job 1: it failed: see 'millrace job', and analyse again|Job 1: it failed.",
        "line 3 has --: it is dropped|Line 3 has --: it is dropped."
      })
  void aSentenceHasNoCommand(String message, String sentence) {
    assertThat(MessageSentences.sentence(message)).isEqualTo(sentence);
  }
}
