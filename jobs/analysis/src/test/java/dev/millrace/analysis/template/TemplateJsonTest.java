package dev.millrace.analysis.template;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TemplateJsonTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"algorithm":{"windowSeconds":3000000000}} | 'algorithm.windowSeconds': missing or not valid
          {"algorithm":{"windowSeconds":"long"}}     | 'algorithm.windowSeconds': missing or not valid
          {"algorithm":{"windowSeconds":}}           | not JSON in line 1
          {"name"                                    | not JSON in line 1
          []                                         | not a JSON object
          null                                       | not a JSON object
          """,
      quoteCharacter = '`')
  void anErrorNamesTheFieldOrTheLine(String json, String message) {
    assertThatThrownBy(() -> TemplateJson.parse(json)).hasMessageContaining(message);
  }
}
