package dev.millrace.analysis.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.report.Report;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A column is known by the words of its name, by its unit and by its values.
final class ColumnMeaningsTest {
  private static Result column(String name, String... cells) {
    return Result.of(
        "Time [s]," + name + "\n" + Result.lines(cells.length, i -> i + "," + cells[i]));
  }

  @ParameterizedTest
  @CsvSource({
    "NOM_ECG_CARD_BEAT_RATE, HR",
    "MDC_PULS_OXIM_SAT_O2, SpO2",
    "NOM_PULS_OXIM_PULS_RATE, PULSE",
    "NOM_PRESS_BLD_NONINV_SYS, NBPSys",
    "systemicmean, ABPMean",
    "Oxygen Level, SpO2",
    "SpO2_PR, PULSE",
    "Fréquence cardiaque, HR",
    "ART-D, ABPDias",
    "NIBP (S), NBPSys",
    "Pulse 2, PULSE",
    "bpm, HR",
    "acme_spo2, SpO2",
    "Oxygen, SpO2",
    "Heart Rate (count/min), HR"
  })
  void makersWordsAreUnderstood(String name, String sign) {
    Result result = column(name, "92", "0", "94");

    assertThat(result.channel(sign).mean()).contains(93.0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SpO2 alarm limit",
        "HR (max)",
        "Pulse pressure",
        "pasystolic",
        "HRV",
        "PR interval",
        "MeanBreathingPressure",
        "Skin temp",
        "acme_rr",
        "NOM_PULS_OXIM_PERF_REL"
      })
  void namesThatOnlyMentionASignGetNoRules(String name) {
    Result result = column(name, "120", "0", "130");

    assertThat(result.report().channels().values()).map(Report.Channel::count).containsExactly(3L);
    assertThat(result.rows("episodes.csv")).isEmpty();
  }

  @Test
  void aGuessIsNamedAndAnAnswerOverridesIt() {
    String text = "Time [s],acme_hr,x\n0,70,97\n1,0,0\n";

    assertThat(Result.of(text).report().warnings())
        .anyMatch(warning -> warning.contains("--answer columns.acme_hr=none"));
    assertThat(Result.of(text, "columns.acme_hr=none", "columns.x=SpO2").files().get("cleaned.csv"))
        .isEqualTo("Time [s],acme_hr,SpO2\n0,70,97\n1,0,\n");
  }

  @Test
  void otherColumnsShowWhatAShortNameMeans() {
    assertThat(column("LF,HF", "200,90").report().channels()).containsOnlyKeys("LF", "HF");
  }

  @Test
  void theDescriptionOfADeviceNamesNoPerson() {
    String device = "<Device: name:Watch manufacturer:Example model:Watch hardware:4.3 address:";

    assertThat(column("device,HR", device + "1>,60", device + "2>,61").report().persons())
        .hasSize(1);
  }

  @Test
  void aPulseOf255IsACodeOnlyWithoutASaturation() {
    assertThat(column("SpO2,Pulse", "97,70", "127,255", "96,255").rows("cleaned.csv"))
        .containsExactly("0,97,70", "1,,", "2,96,255");
  }

  @Test
  void theValuesShowAnotherUnitOrScale() {
    Result fahrenheit = column("temperature", "98", "99.2");
    assertThat(fahrenheit.channel("Temp").unit()).isEqualTo("°F");
    assertThat(fahrenheit.channel("Temp").mean()).contains(98.6);
    assertThat(column("Temp", "365", "375").channel("Temp").mean()).contains(37.0);
    assertThat(column("SpO2", "0.96", "1", "0.98").channel("SpO2").mean()).contains(98.0);
    assertThat(column("HR", "515", "520", "600", "480").report().warnings())
        .anyMatch(warning -> warning.contains("not possible for HR"));
  }

  @Test
  void cellsMayHaveUnitsAndSeveralPressures() {
    assertThat(
            column("SpO2,NIBP,Temp", "97%,120/80 (93),37 °C", "95 %,110/--,37.5°C", "96,,40 F")
                .files()
                .get("cleaned.csv"))
        .isEqualTo(
            "Time [s],SpO2,NBPSys,NBPDias,NBPMean,Temp\n0,97,120,80,93,37\n1,95,110,,,37.5\n2,96,,,,\n");
  }

  @Test
  void eachUnitOfAnItemIsAChannel() {
    Result result =
        column(
            "parameter,value,unit",
            "Temperature,37,°C",
            "Temperature,98.6,°F",
            "Weight,70,kg",
            "Weight,154,lb",
            "BP,120/80,mmHg");

    assertThat(result.counts()).containsExactly(5L, 5L, 0L, 0L);
    assertThat(result.report().channels())
        .containsOnlyKeys("Temp", "Temp [°F]", "Weight", "Weight [lb]", "BPSys", "BPDias");
  }

  @Test
  void itemsKeepTheirTexts() {
    Result result =
        Result.of(
            "time [s],itemid,value\n0,1,70\n0,2,Rails up\n0,2,Bell in reach\n0,3,Regular\n0,2,Rails up\n");

    assertThat(result.counts()).containsExactly(5L, 4L, 1L, 0L);
    assertThat(result.rows("cleaned.csv")).contains("0,2,Rails up,", "0,2,Bell in reach,");
    assertThat(result.report().channels()).containsOnlyKeys("1");
  }

  @Test
  void doubtsAboutPersonsAreNamed() {
    assertThat(column("Patient,HR", "Alpha,70", "ALPHA,72").report().warnings())
        .singleElement()
        .asString()
        .contains("differ only in case");
    String text =
        "Time [s],Kind,HR\n" + Result.lines(20, i -> i / 2 + (i % 2 == 0 ? ",a,60" : ",b,90"));
    assertThat(Result.of(text).doubts()).containsExactly("person");
    assertThat(Result.of(text, "person=Kind").report().persons()).hasSize(2);
    assertThat(Result.of(text, "person=none").channel("HR").count()).isEqualTo(20);
  }

  @ParameterizedTest
  @CsvSource({
    "A, N, 5",
    "Y, N, 3",
    "N, N, 5",
    "A, V28, 5",
    "0, 2, 5",
    "A, 2L NC, 5",
    "A, O2, 5",
    "N, 21%, 3",
    "N, None, 3"
  })
  void theCodesForOxygenAreReadByTheirColumn(String other, String code, int score) {
    Result result =
        column(
            "RR,SpO2,Oxygen,BP,Pulse,AVPU,Temp",
            "22,95," + code + ",120/80,70,A,37",
            "22,95," + other + ",120/80,70,A,37");

    assertThat(result.rows("news2.csv").getFirst()).startsWith(",0," + score + ",");
  }

  @Test
  void aTextThatIsNotUnderstoodLeavesALowerBound() {
    Result result = column("RR,SpO2,Oxygen,SBP,Pulse,AVPU,Temp", "22,95,mask refused,120,70,A,37");

    assertThat(result.rows("news2.csv")).containsExactly(",0,,incomplete,2,1,,0,0,0,0,3");
    assertThat(result.report().warnings())
        .singleElement()
        .asString()
        .contains("not understood", "mask refused");
  }
}
