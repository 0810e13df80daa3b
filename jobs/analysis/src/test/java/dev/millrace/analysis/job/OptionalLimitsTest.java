package dev.millrace.analysis.job;

import static dev.millrace.analysis.job.Result.at;
import static dev.millrace.analysis.job.Result.lines;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.TemplateJson;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.tables.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The templates for children, and the limits for EtCO2 and glucose.
final class OptionalLimitsTest {
  private static Result analyse(
      Template template, String header, String usual, String other, int minutes) {
    String rows =
        lines(100, i -> at(60L * i) + "," + (i >= 30 && i < 30 + minutes ? other : usual));
    return Result.of(
        Source.of("in.csv", ("Time," + header + "\n" + rows).getBytes(UTF_8)), template);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          infant     | HR,RESP,SpO2,NIBP | 140,42,98,82/48 (58) | 175,50,97,90/50 (62) | | Nothing stands out
          toddler    | HR,RESP,SpO2,NIBP | 115,28,98,95/55 | 135,34,97,98/58 | | Nothing stands out
          preschool  | HR,RESP,SpO2,NIBP | 100,24,98,98/60 | 115,27,97,100/62 | | Nothing stands out
          school-age | HR,RESP,SpO2,NIBP | 85,21,98,105/65 | 112,24,97,110/70 | | Nothing stands out
          infant     | HR       | 140      | 60      | SEVERE   | HR under 90
          infant     | HR       | 140      | 195     |          | Nothing stands out
          infant     | HR       | 140      | 230     | MODERATE | HR over 190
          infant     | RESP     | 40       | 15      | SEVERE   | RESP under 30
          infant     | HR,SpO2  | 140,98   | 0,75    | SEVERE   | HR reads 0
          toddler    | HR,AVPU  | 110,A    | 110,U   | SEVERE   | Not alert
          extended   | EtCO2    | 38       | 62      | SEVERE   | EtCO2 over 45
          extended   | EtCO2 (kPa) | 5.2   | 5.6     |          | Nothing stands out in EtCO2
          extended   | etCO2 [%] | 5.2     | 8.5     | SEVERE   | EtCO2 over 5.9
          extended   | Glucose (mg/dL) | 100 | 45    | SEVERE   | Glucose under 70
          extended   | Glucose (mmol/L) | 5.5 | 3.1  | MODERATE | Glucose under 3.9
          extended   | Glucose  | 5.5      | 6       |          | Could not be judged: Glucose has no unit
          standard   | HR,EtCO2,Glucose | 70,38,100 | 70,62,45 | | Could not be judged: EtCO2 and Glucose were not checked
          """)
  void aTemplateAppliesItsLimits(
      String template,
      String header,
      String usual,
      String other,
      Severity severity,
      String headline) {
    Assessment found =
        analyse(BuiltIn.findByName(template).orElseThrow(), header, usual, other, 3).assessment();
    assertThat(found.headline()).startsWith(headline);
    assertThat(found.severity().orElse(null)).isEqualTo(severity);
  }

  @Test
  void anAnswerAddsTheLimitsToAnyTemplate() {
    Template template =
        BuiltIn.findByName("infant").orElseThrow().withAnswer("columns.sugar", "Glucose");
    assertThat(analyse(template, "sugar", "100", "45", 3).assessment().headline())
        .startsWith("Glucose under 70");
  }

  @ParameterizedTest
  @ValueSource(strings = {"extended", "infant", "toddler", "preschool", "school-age"})
  void aNewTemplateLeavesItsNameFreeAndTravelsAsJson(String name) {
    Template template = BuiltIn.findByName(name).orElseThrow();
    assertThat(BuiltIn.isReserved(name)).isFalse();
    assertThat(TemplateJson.parse(TemplateJson.toJobArgument(template))).isEqualTo(template);
  }

  @ParameterizedTest
  @CsvSource({"2,MILD", "20,MODERATE"})
  void anEpisodeIsShownWithTheSeverityOfItsFinding(int minutes, Severity severity) {
    Result result = analyse(BuiltIn.STANDARD, "HR", "70", "105", minutes);
    Report.Sign sign = result.sign("HR");
    assertThat(result.assessment().findings().getFirst().severity()).isEqualTo(severity);
    assertThat(sign.withFindingSeverity(sign.worstEpisodes().getFirst()).severity())
        .isEqualTo(severity);
  }
}
