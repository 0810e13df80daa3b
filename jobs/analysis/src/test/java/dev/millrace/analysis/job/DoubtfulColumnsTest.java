package dev.millrace.analysis.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Columns whose names alone would mislead.
final class DoubtfulColumnsTest {
  @Test
  void hoursAreNoHeartRate() {
    Result result = Result.of("hr,heart_rate\n" + Result.lines(30, i -> i + ",72"));
    assertThat(result.report().channels()).containsOnlyKeys("HR");
    assertThat(result.rows("cleaned.csv")).contains("3600,72");
    Result dated =
        Result.of(
            "Time,hr,heart_rate\n" + Result.lines(20, i -> "2027-03-15 " + i + ":00," + i + ",72"));
    assertThat(dated.report().channels().values())
        .singleElement()
        .satisfies(rate -> assertThat(rate.mean()).contains(72.0));
  }

  @Test
  void aRowOfCountsUnderTheHeaderIsNoSample() {
    Result result = Result.of("min,CH1\n,30\n" + Result.lines(30, i -> i / 2.0 + ",1"));
    assertThat(result.channel("CH1").max()).contains(1.0);
    assertThat(result.report().rejected()).isEqualTo(1);
  }

  @Test
  void aTimeWithoutColonsBelongsToItsDate() {
    Result result =
        Result.of("Date,Time,Pulse\n15-Mar-27,0800,70\n15-Mar-27,2230,71\n16-Mar-27,0800,72\n");
    assertThat(result.rows("cleaned.csv"))
        .containsExactly(
            "2027-03-15T08:00:00,70", "2027-03-15T22:30:00,71", "2027-03-16T08:00:00,72");
  }

  @Test
  void aFineClockWithoutANameGoesBeforeACoarseOne() {
    Result result =
        Result.of(
            Result.lines(
                200,
                i ->
                    "2027-03-15 08:00:0"
                        + i / 50
                        + ","
                        + (1_805_097_600_000L + 20L * i)
                        + ","
                        + i % 7));
    assertThat(result.rows("cleaned.csv").get(1)).startsWith("2027-03-15T08:00:00.02");
  }

  @Test
  void theQuestionIsAboutWhatIsOpen() {
    assertThat(Result.of("labresultoffset,HR\n" + Result.lines(9, i -> i + ",70")).doubts())
        .containsExactly("clock.format");
    assertThat(Result.of("time,HR\n" + Result.lines(9, i -> 60_000 * i + ",70")).doubts())
        .containsExactly("clock.format");
    assertThat(Result.of("HR,HospAdmTime\n" + Result.lines(9, i -> 70 + i % 3 + ",-0.03")).doubts())
        .containsExactly("clock.rate");
  }

  @Test
  void anEmptyColumnNamesNoItems() {
    Result result =
        Result.of(
            "Time [s],type,value,variableid\n"
                + Result.lines(20, i -> i / 2 + ",,70," + (200 + i % 2)));
    assertThat(result.report().channels()).containsOnlyKeys("200", "201");
  }

  @Test
  void aLineOfSettingsIsNoHeader() {
    Result result =
        Result.of(
            "ChannelTitle=\tFlow\tForce\nRange=\t2.000 mV\t10 V\n"
                + Result.lines(50, i -> i / 100.0 + "\t1\t2"));
    assertThat(result.report().channels()).containsOnlyKeys("Flow", "Force");
  }

  @Test
  void aFewCloseRowsMakeNoWave() {
    Result result =
        Result.of(
            "Time [ms],HR\n"
                + Result.lines(
                    100, i -> (i < 20 ? i / 2 * 60_000 + i % 2 : i * 60_000) + "," + (70 + i % 5)));
    assertThat(result.report().warnings()).isEmpty();
    assertThat(result.sign("HR").values().count()).isEqualTo(100);
  }

  @Test
  void theTemperatureOfTheAirGetsAWarning() {
    assertThat(Result.of("Time [s],temperature\n0,24\n1,25\n").report().warnings())
        .singleElement()
        .asString()
        .contains("very low", "columns.temperature=none");
  }

  @Test
  void aUnitThatWasMeantForAnotherFileDoesNoSilentHarm() {
    assertThat(
            Result.of("Time,HR\n2027-03-15 08:00,70\n", "clock.format=minutes").rows("cleaned.csv"))
        .containsExactly("2027-03-15T08:00:00,70");
    assertThat(Result.of("Time [s],HR\n0,70\n1,71\n", "clock.format=minutes").report().warnings())
        .singleElement()
        .asString()
        .contains("the header says seconds");
  }
}
