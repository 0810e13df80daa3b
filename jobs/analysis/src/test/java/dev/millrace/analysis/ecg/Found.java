package dev.millrace.analysis.ecg;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The result of an ECG or of a list of intervals. The tables are without their headers.
record Found(
    EcgSummary summary,
    List<String> warnings,
    List<List<String>> beats,
    List<List<String>> windows,
    Assessment assessment) {
  interface Work {
    void run(Output output, Findings findings) throws IOException;
  }

  static Found inLeads(double hertz, double[]... leads) {
    return afterGap(0, hertz, leads);
  }

  static Found inLead(Template template, double hertz, double[] lead) {
    return analyse(template, 0, hertz, lead);
  }

  static Found afterGap(long missing, double hertz, double[]... leads) {
    return analyse(BuiltIn.STANDARD, missing, hertz, leads);
  }

  private static Found analyse(Template template, long missing, double hertz, double[]... leads) {
    return of((output, findings) -> {
      findings.setting(template.setting());
      List<String> names = List.of("I", "II", "III").subList(0, leads.length);
      var ecg = new EcgAnalysis(names, hertz, CsvWriter::plain, template, output, findings);
      ecg.skip(missing);
      double[] row = new double[leads.length];
      for (int i = 0; i < leads[0].length; i++) {
        int sample = i;
        Arrays.setAll(row, lead -> leads[lead][sample]);
        ecg.add(row);
      }
      ecg.finish();
    });
  }

  static Found of(Work work) {
    try (Output output = new Output(() -> {}, _ -> {})) {
      Findings findings = new Findings();
      work.run(output, findings);
      Report report = findings.report("", "", Optional.empty(), List.of());
      return new Found(
          report.ecg().orElseThrow(),
          report.warnings(),
          rows(output, "beats.csv"),
          rows(output, "variability.csv"),
          Summaries.of(report).persons().getFirst().assessment().orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  EcgSummary.Quality quality() {
    return summary.quality().orElseThrow();
  }

  private static List<List<String>> rows(Output output, String file) throws IOException {
    byte[] table = Objects.requireNonNull(output.files().get(file)).read().readAllBytes();
    return new String(table, UTF_8)
        .lines()
        .skip(1)
        .map(row -> List.of(row.split(",", -1)))
        .toList();
  }
}
