package dev.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpellingSuggestionTest {
  private static final List<String> WORDS =
      List.of("get", "put", "ls", "rm", "restore", "checksum", "compress", "count", "decompress");

  @Test
  void findsWordsWithAFewLettersWrong() {
    assertThat(SpellingSuggestion.closest("pot", WORDS)).contains("put");
    assertThat(SpellingSuggestion.closest("cuont", WORDS)).contains("count");
    assertThat(SpellingSuggestion.closest("COUNT", WORDS)).contains("count");
    assertThat(SpellingSuggestion.closest("compres", WORDS)).contains("compress");
    assertThat(SpellingSuggestion.closest("decomprss", WORDS)).contains("decompress");
  }

  @Test
  void findsWordsOfWhichOnlyABeginningWasTyped() {
    assertThat(SpellingSuggestion.closest("check", WORDS)).contains("checksum");
    assertThat(SpellingSuggestion.closest("counting", WORDS)).contains("count");
  }

  @Test
  void findsNothingWhereNothingIsNear() {
    assertThat(SpellingSuggestion.closest("", WORDS)).isEmpty();
    assertThat(SpellingSuggestion.closest("xyz", WORDS)).isEmpty();
    assertThat(SpellingSuggestion.closest("nosuch", WORDS)).isEmpty();
    assertThat(SpellingSuggestion.closest("fish", List.of("bash"))).isEmpty();
    assertThat(SpellingSuggestion.closest("xxxx", List.of("ab"))).isEmpty();
    assertThat(SpellingSuggestion.closest("x".repeat(100_000), WORDS)).isEmpty();
    assertThat(SpellingSuggestion.closest("count", List.of("c".repeat(100_000)))).isEmpty();
  }

  @Test
  void suggestsInTheWordsOfAMessage() {
    assertThat(SpellingSuggestion.suggestion("pot", WORDS)).isEqualTo(": did you mean 'put'?");
    assertThat(SpellingSuggestion.suggestion("nosuch", WORDS)).isEmpty();
  }
}
