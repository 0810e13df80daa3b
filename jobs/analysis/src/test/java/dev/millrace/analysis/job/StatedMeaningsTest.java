package dev.millrace.analysis.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a header or a title says about a column is never overridden by a guess.
final class StatedMeaningsTest {
  private static Result table(String header, String cells) {
    return Result.of(
        "Time," + header + "\n" + Result.lines(40, i -> Result.at(60L * i) + "," + cells));
  }

  @ParameterizedTest
  @CsvSource({
    "FiO2,96",
    "FiO2 (%),96",
    "fio2,1",
    "Fi02,0.8",
    "Inspiratory oxygen (%),96",
    "Inspired oxygen level,96",
    "InspO2,96",
    "Set FiO2,96",
    "Ventilator O2,96",
    "O2 concentration,96",
    "Fraction of inspired oxygen,96"
  })
  void inspiredOxygenIsASupply(String name, String value) {
    Result result = table("HR," + name, "72," + value);
    assertThat(result.report().channels()).doesNotContainKey("SpO2");
    assertThat(result.assessment().headline()).startsWith("Oxygen reaches");
  }

  @ParameterizedTest
  @CsvSource({
    "Wrist heart rate,166,HR over",
    "wrist_spo2,80,SpO2 under",
    "Wrist BP,200/100,BPSys over",
    "SpO2 (room air),80,SpO2 under",
    "Oxygen,85,SpO2 under",
    "Blood oxygen concentration,85,SpO2 under",
    "Wrist temperature,31,Nothing",
    "FiO2,21,Nothing",
    "Expired O2,85,Could not be judged: Expired O2 was not checked"
  })
  void otherWordsChangeOnlyTheSignsThatTheyConcern(String name, String value, String headline) {
    assertThat(table("RESP," + name, "15," + value).assessment().headline()).startsWith(headline);
  }

  @ParameterizedTest
  @CsvSource({
    "s/256,256",
    "1/1024 s,1024",
    "10 ms,100",
    "0.1 s,10",
    "cs,100",
    "100 ns,10000000",
    "ms since start,1000"
  })
  void theTimeUnitInTheHeaderCounts(String unit, long perSecond) {
    for (long start : new long[] {0, 1_777_881_600}) {
      Result result =
          Result.of(
              "time ["
                  + unit
                  + "],HR\n"
                  + Result.lines(100, i -> (start + 5L * i) * perSecond + ",70"));
      assertThat(result.report().persons().getFirst().seconds()).contains(500.0);
      assertThat(result.report().start().orElse(""))
          .isEqualTo(start == 0 ? "" : "2026-05-04T08:00:00Z");
      assertThat(result.report().warnings()).isEmpty();
    }
  }

  @Test
  void anUnknownTimeUnitIsNotGreen() {
    assertThat(
            Result.of(
                    "time [ticks],HR\n"
                        + Result.lines(400, i -> 455_137_689_600L + 1280L * i + ",70"))
                .assessment()
                .headline())
        .contains("'ticks' is not known");
  }

  @Test
  void frontMatterIsTheTitle() {
    Result result =
        Result.of(
            "---\nFs:                 2\nSignals:\n  - name: HR\n    unit: bpm\n  - name: SpO2\n    gain: 1\n---\n\n"
                + Result.lines(100, i -> 70 + i % 3 + " 97"));
    assertThat(result.counts()).containsExactly(100L, 100L, 0L, 0L);
    assertThat(result.report().channels()).containsOnlyKeys("HR", "SpO2");
    assertThat(result.report().persons().getFirst().seconds()).contains(50.0);
  }

  @ParameterizedTest
  @CsvSource({"1", "2", "3", "4"})
  void repeatedCuffReadingsAreSpotChecks(int readings) {
    for (int odd : new int[] {125, 190}) {
      Result result =
          Result.of(
              "Time,Systolic,Pulse\n"
                  + Result.lines(
                      14 * readings,
                      i ->
                          Result.at(i / readings * 43_000L + i % readings * 90L)
                              + ","
                              + (i == 4 * readings ? odd : 118 + i % 5)
                              + ",66"));
      assertThat(result.assessment().headline())
          .startsWith(
              odd == 190 ? "BPSys over 180 in 1 of" : "Nothing stands out in BPSys and PULSE");
    }
  }
}
