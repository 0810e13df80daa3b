package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Warning;
import dev.millrace.client.operation.CohortOperations.Assessment.Outcome;
import dev.millrace.client.operation.RecordJson;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class WarningCodesTest {
  /// A column, and the cell that it has in most rows.
  private static final List<Map.Entry<String, String>> COLUMNS =
      List.of(
          Map.entry("SpO2", "97"),
          Map.entry("SpO2", "0.97"),
          Map.entry("Temp", "98.4"),
          Map.entry("Temp [K]", "36.8"),
          Map.entry("Gadget", "5"),
          Map.entry("Resp [Hz]", "3"),
          Map.entry("x".repeat(1100), "5"));

  private static Result recording(String column, String cell, boolean oneBadCell) {
    return Result.of(
        "Time,HR,\"%s\"\n".formatted(column)
            + Result.lines(
                120,
                i ->
                    "%s,%s,%s"
                        .formatted(
                            Result.at(60L * i), 70 + i % 5, oneBadCell && i == 50 ? "off" : cell)));
  }

  /// The report as release 0.6.0 wrote it.
  private static Report withoutCodes(Report report) {
    Map<String, Object> fields = RecordJson.fields(report);
    fields.remove("warningInfo");
    return RecordJson.read(RecordJson.bytes(fields), Report.class);
  }

  private static Outcome outcome(Report report) {
    return Summaries.of(report).persons().getFirst().assessment().orElseThrow().outcome();
  }

  @Test
  void aWarningWithoutACodeIsNeverJudgedHarmless() {
    Set<String> codes = new HashSet<>();
    for (var column : COLUMNS) {
      for (boolean bad : List.of(false, true)) {
        Report report = recording(column.getKey(), column.getValue(), bad).report();

        assertThat(report.warningInfo()).extracting(Warning::text).isEqualTo(report.warnings());
        assertThat(withoutCodes(report).warnings()).isEqualTo(report.warnings());
        assertThat(outcome(withoutCodes(report)))
            .isEqualTo(
                report.warnings().isEmpty() || outcome(report) == Outcome.NEEDS_LOOK
                    ? outcome(report)
                    : Outcome.NOT_JUDGED);
        report.warningInfo().forEach(warning -> codes.add(warning.code()));
      }
    }
    assertThat(codes).contains(Warning.COUNTED, Warning.INFERRED, Warning.NO_RULES, Warning.OTHER);
  }

  @Test
  void rewordingAWarningDoesNotChangeTheOutcome() {
    Report report = recording("SpO2", "97", true).report();
    String json =
        new String(RecordJson.bytes(report), UTF_8)
            .replace(" in all, first in line ", " times from row ");
    Report reworded = RecordJson.read(json.getBytes(UTF_8), Report.class);

    assertThat(outcome(reworded)).isEqualTo(Outcome.NOTHING_STANDS_OUT);
    assertThat(outcome(withoutCodes(reworded))).isEqualTo(Outcome.NOT_JUDGED);
  }
}
