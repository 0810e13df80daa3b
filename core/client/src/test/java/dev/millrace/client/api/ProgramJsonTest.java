package dev.millrace.client.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Program;
import dev.millrace.model.Program.Cut;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProgramJsonTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'command':'wc'} | EXACT
          {'command':'wc','cut':{'unit':'auto'}} | EXACT
          {'command':'wc','cut':{'unit':'lines','format':'auto'}} | EXACT
          {'command':'wc','cut':{'unit':'lines','unsplit':true,'exact':true}} | EXACT
          {'command':'wc','cut':{'unit':'lines','unsplit':true}} | NONE
          {'command':'wc','cut':{'unit':'auto','exact':false}} | AUTO
          {'command':'wc','cut':{'format':'auto'}} | AUTO
          {'command':'wc','cut':{'unit':'lines'}} | LINES
          """)
  void theDefaultOfEveryClientIsExact(String json, Cut.Unit unit) {
    Program program =
        ProgramJson.program(JsonObject.parse(json.replace('\'', '"').getBytes(UTF_8)));
    assertThat(((Program.Executable) program).cut().unit()).isEqualTo(unit);
    assertThat(ProgramJson.program(ProgramJson.ofRequested(program))).isEqualTo(program);
  }
}
