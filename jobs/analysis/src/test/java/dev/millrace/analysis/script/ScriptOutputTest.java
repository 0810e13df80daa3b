package dev.millrace.analysis.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.analysis.report.ScriptReport.Figure;
import dev.millrace.analysis.report.ScriptReport.Finding;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.TemplateScript;
import dev.millrace.base.Bytes;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScriptOutputTest {
  /// A `~` ends a line.
  private static Bytes lines(String text) {
    return Bytes.copyOf(text.replace('~', '\n').getBytes(UTF_8));
  }

  @Test
  void theTablesOfRAndPandasAreRead() throws Exception {
    ScriptOutput read =
        ScriptOutput.of(
            Map.of(
                "figures.csv",
                    lines(
                        "\"\",\"name\",\"value\",\"unit\"~\"1\",\"a\",1e-04,\"%\"~\"2\",\"b\",NA,\"\"~"),
                "findings.csv", lines("text,severity\r~low,mild\r~\"two~lines\",Severe\r~")));
    assertThat(read.figures())
        .containsExactly(
            new Figure("a", Optional.of(1e-4), "%"), new Figure("b", Optional.empty(), ""));
    assertThat(read.findings())
        .containsExactly(
            new Finding(Severity.SEVERE, "two\\x0alines"), new Finding(Severity.MILD, "low"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          figures.csv  | name,value,unit~                 | has no figure
          figures.csv  | a,1,s~                           | does not begin with
          figures.csv  | name,value,unit~a,1,5,s~         | same number of cells
          figures.csv  | name,value,unit~a,Inf,s~         | not a number
          figures.csv  | name,value,unit~a,1e999,s~       | not a number
          figures.csv  | name,value,unit~a,1,s~A,2,s~     | twice
          figures.csv  | name,value,unit~,1,s~            | without a name
          findings.csv | severity,text~none,all is well~  | not mild, moderate or severe
          findings.csv | severe,no header~                | does not begin with
          finding.csv  | severity,text~                   | may write only
          report.json  | {}                               | may write only
          a.svg        | <svg/>                           | may write only
          a.png        | <svg onload="alert(1)"></svg>    | not a PNG
          """)
  void anythingElseIsAFailure(String file, String content, String why) {
    Map<String, Bytes> files =
        new HashMap<>(Map.of("figures.csv", lines("name,value,unit~a,1,s~")));
    files.put(file, lines(content));
    assertThatThrownBy(() -> ScriptOutput.of(files)).hasMessageContaining(why);
  }

  @Test
  void aScriptThatWritesNothingHasFailed() {
    assertThatThrownBy(() -> ScriptOutput.of(Map.of())).hasMessage("it wrote no figures.csv");
  }

  @ParameterizedTest
  @CsvSource({
    "algorithm.script, scripts/local.py, mr://BUCKET/KEY",
    "algorithm.script, mr://lab/a.exe, .py",
    "algorithm.script, mr://a.py, stored file",
    "algorithm.environment, mr://lab/env, add algorithm.script"
  })
  void aTemplateNamesAStoredScript(String setting, String value, String remedy) {
    assertThatThrownBy(() -> TemplateScript.of(BuiltIn.STANDARD.withAnswer(setting, value)))
        .hasMessageContaining(remedy);
  }
}
