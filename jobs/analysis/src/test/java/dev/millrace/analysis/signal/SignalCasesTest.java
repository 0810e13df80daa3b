package dev.millrace.analysis.signal;

import static dev.millrace.analysis.signal.Analysed.resource;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files in the shapes that devices write, analysed without a template.
final class SignalCasesTest {
  /// An EDF signal whose 65,536 steps go from 0 to 127.
  private record Signal(String name, String unit, int hertz, DoubleUnaryOperator values) {}

  @ParameterizedTest
  @CsvSource({
    "tall-p, 60, 0, 0, ''",
    "first-lead-loose, 62, 0, 0, ''",
    "format-24, 12, 0, 0, ''",
    "fast-run, 130, 30, 14, 1 run of three or more fast beats",
    "irregular, 120, 0, 201, too irregular for early beats and variability"
  })
  void judgesAnEcg(String name, int beats, int early, double sdnn, String warning)
      throws IOException {
    Report report =
        Analysed.of(BuiltIn.STANDARD, resource(name + ".hea"), resource(name + ".dat")).report();
    EcgSummary ecg = report.ecg().orElseThrow();
    assertThat(ecg.lead()).isEqualTo("II");
    assertThat(ecg.beats()).isEqualTo(beats);
    assertThat(ecg.earlyBeats()).isEqualTo(early);
    assertThat(ecg.variability().sdnnMillis().orElseThrow()).isCloseTo(sdnn, within(1.0));
    assertThat(report.warnings().toString()).contains(warning.isEmpty() ? "[]" : warning);
  }

  @Test
  void readsBdfAndGivesBeatsTheirClockTimes() throws IOException {
    Analysed result =
        Analysed.of(
            BuiltIn.STANDARD.withAnswer("algorithm.cleaned", "false"), resource("biosemi.bdf"));
    assertThat(result.report().kept()).isEqualTo(2000);
    assertThat(result.lines("beats.csv"))
        .hasSize(13)
        .startsWith("sample,label,seconds,time,rr_ms,nn,rhythm,lead");
    assertThat(result.lines("beats.csv").getLast()).contains(",2027-03-15T22:00:09.");
    assertThat(result.files()).doesNotContainKey("cleaned.csv");
  }

  @Test
  void aSleepStudyHasBeatsAndEpisodes() throws IOException {
    Analysed result = Analysed.of(BuiltIn.STANDARD, resource("sleep-study.edf"));
    assertThat(result.report().ecg().orElseThrow().beats()).isEqualTo(125);
    assertThat(result.channel("SpO2").count()).isEqualTo(90);
    assertLowFrom30To59(result);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8, 25, 256})
  void aSignOfAnyRateIsNoWaveformAndKeepsItsValuesAtTheLimits(int hertz) throws IOException {
    Source file =
        edf(
            new Signal("Resp", "", 25, at -> 20 + 15 * Math.sin(at * 1.5)),
            new Signal("SpO2", "%", hertz, at -> at < 30 ? 100 : at < 60 ? 86 : at < 70 ? 0 : 90));
    Analysed result = Analysed.of(BuiltIn.STANDARD, file);
    assertThat(result.channel("SpO2").count()).isEqualTo(90L * hertz);
    assertThat(result.channel("SpO2").max()).contains(100.0);
    assertLowFrom30To59(result);
  }

  @Test
  void aTemperatureInFahrenheitIsKeptBesideWaveforms() throws IOException {
    Source file = edf(new Signal("Flow", "", 25, _ -> 1), new Signal("Temp", "°F", 1, _ -> 98.6));
    assertThat(Analysed.of(BuiltIn.STANDARD, file).channel("Temp").max()).contains(98.6);
  }

  @Test
  void knowsALeadByItsWordsOrByItsWaves() throws IOException {
    assertThat(List.of("ML II", "Lead aVF", "ECG1", "NOM_ECG_ELEC_POTL_V", "V5 (mV)"))
        .allMatch(LeadNames::isLead);
    assertThat(List.of("ECG HR", "ST II", "Lead off", "EEG C3", "1")).noneMatch(LeadNames::isLead);
    Source file =
        edf(
            new Signal(
                "Finger", "uV", 200, at -> 50 * Math.exp(-Math.pow((at % 1 - 0.5) / 0.1, 2))),
            new Signal("Trigger", "uV", 200, at -> at % 1 < 0.5 ? 0 : 50),
            new Signal(
                "EXG1", "uV", 200, at -> 50 * Math.exp(-Math.pow((at % 1 - 0.5) / 0.02, 2))));
    Report report = Analysed.of(BuiltIn.STANDARD, file).report();
    assertThat(report.ecg().orElseThrow().beats()).isEqualTo(100);
    assertThat(report.warnings()).singleElement().asString().contains("searched in EXG1, whose");
  }

  @Test
  void readsAFileOfAnnotations() throws IOException {
    String lists = "+0.5\24\24\0+30.5\u001560\24Stage 2\24=Träume, wild\24\0";
    StringBuilder file = header(1, 0, new Signal("EDF Annotations", "", 40, _ -> 0));
    file.append(lists).repeat(0, 80 - lists.getBytes(UTF_8).length);
    assertThat(
            Analysed.of(Source.of("r.edf", file.toString().getBytes(UTF_8)))
                .lines("annotations.csv"))
        .containsExactly(
            "seconds,time,duration,text",
            "30,2027-03-15T22:00:30.5,60,Stage 2",
            "30,2027-03-15T22:00:30.5,60,\"'=Träume, wild\"");
  }

  private static void assertLowFrom30To59(Analysed result) {
    var signs = result.report().persons().getFirst().signs();
    assertThat(signs).containsOnlyKeys("SpO2");
    assertThat(Objects.requireNonNull(signs.get("SpO2")).values().mean()).contains(92.0);
    assertThat(result.report().warnings()).singleElement().asString().startsWith("SpO2: dropped");
    assertThat(result.lines("gaps.csv")).hasSize(2);
    assertThat(result.lines("windows.csv")).hasSize(2);
    assertThat(result.lines("episodes.csv"))
        .hasSize(2)
        .last()
        .asString()
        .startsWith(",SpO2,30,59")
        .contains(",low,", ",2027-03-15T22:00:30,2027-03-15T22:00:59");
  }

  private static Source edf(Signal... signals) {
    StringBuilder file = header(100, 1, signals);
    for (int second = 0; second < 100; second++) {
      for (Signal signal : signals) {
        for (int i = 0; i < signal.hertz; i++) {
          double value = signal.values.applyAsDouble(second + (double) i / signal.hertz);
          long sample = Math.round(value / 127 * 65_535) - 32_768;
          file.append((char) (sample & 0xff)).append((char) ((sample >> 8) & 0xff));
        }
      }
    }
    return Source.of("r.edf", file.toString().getBytes(ISO_8859_1));
  }

  private static StringBuilder header(int records, int seconds, Signal... signals) {
    var file =
        new StringBuilder(
            "%-168s15.03.2722.00.00%-52s%-8s%-8s%-4s"
                .formatted(0, 256 * (signals.length + 1), records, seconds, signals.length));
    int[] widths = {16, 80, 8, 8, 8, 8, 8, 80, 8, 32};
    for (int field = 0; field < widths.length; field++) {
      for (Signal one : signals) {
        String text =
            List.of(one.name, "", one.unit, "0", "127", "-32768", "32767", "", "" + one.hertz, "")
                .get(field);
        file.append(text).repeat(' ', widths[field] - text.length());
      }
    }
    return file;
  }
}
