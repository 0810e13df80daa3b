package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.run.Recordings;
import dev.millrace.tables.Source;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Persons, times and signs are read rightly, or the result says what is in doubt.
final class HeadersAndClocksTest {
  private static String twoPersons(String column) {
    return column + ",Time [s],HR\nAnna,0,60\nBob,1,120\nAnna,2,60\nBob,3,120\n";
  }

  /// The heart rates count the rows from 60.
  private static String times(String heading, String... times) {
    StringBuilder text = new StringBuilder(heading + ",HR\n");
    for (int i = 0; i < times.length; i++) {
      text.append(times[i]).append(',').append(60 + i).append('\n');
    }
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Participant", "Name", "record_id", "Study ID", "Pat-Nr", "Room"})
  void usualColumnsNamePersons(String column) {
    assertThat(Result.of(twoPersons(column)).report().persons()).hasSize(2);
  }

  @Test
  void anotherColumnOfLabelsIsAskedAbout() {
    assertThat(Result.of(twoPersons("Kind")).doubts()).containsExactly("person");
    assertThat(Result.of(twoPersons("Kind"), "person=Kind").report().persons()).hasSize(2);
  }

  @Test
  void datesWithoutSeparatorsAreDatesOrAQuestion() {
    assertThat(Result.of(times("Time", "20260314080000", "20260314080100")).report().start())
        .contains("2026-03-14T08:00:00");
    assertThat(Result.of(times("Time", "202603140800", "202603140801")).report().start())
        .contains("2026-03-14T08:00:00");
    String days = times("Date", "20260314", "20260315");
    assertThat(Result.of(days).doubts()).containsExactly("clock.format");
    assertThat(Result.of(days, "clock.format=yyyyMMdd").report().start())
        .contains("2026-03-14T00:00:00");
  }

  @Test
  void theDayOfATimeIsAskedForUnlessMidnightIsPlain() {
    assertThat(Result.of(times("Time", "23:00", "01:00")).rows("cleaned.csv"))
        .containsExactly("82800,60", "90000,61");
    String pause = times("Time", "08:00", "18:00", "07:00");
    assertThat(Result.of(pause).doubts()).containsExactly("clock.format");
    assertThat(Result.of(pause, "clock.format=time-of-day-oldest-first").rows("cleaned.csv"))
        .containsExactly("28800,60", "64800,61", "111600,62");
    assertThat(Result.of(pause, "clock.format=time-of-day-unordered").rows("cleaned.csv"))
        .containsExactly("25200,62", "28800,60", "64800,61");
    String back = times("Time", "00:00:01", "00:00:00", "23:59:59");
    assertThat(Result.of(back).doubts()).containsExactly("clock.format");
    assertThat(Result.of(back, "clock.format=time-of-day-newest-first").rows("cleaned.csv"))
        .containsExactly("-1,62", "0,61", "1,60");
  }

  @Test
  void aStopwatchIsNotTakenForAClock() {
    String text = times("Time", "00:00", "03:19");
    assertThat(Result.of(text).doubts()).containsExactly("clock.format");
    for (Result result :
        List.of(
            Result.of(text, "clock.format=minutes-and-seconds"),
            Result.of(text.replace("Time", "Time [mm:ss]")),
            Result.of(times("Time", "00:00.0", "03:19.0")))) {
      assertThat(result.rows("cleaned.csv")).containsExactly("0,60", "199,61");
    }
  }

  @Test
  void utcInTheHeaderCountsInAnyZone() {
    assertThat(
            Result.of(times("Time (UTC)", "2026-03-14 08:00"), "clock.zone=Europe/Berlin")
                .report()
                .start())
        .contains("2026-03-14T09:00:00+01:00");
  }

  @Test
  void aUnitInTheNameDoesNotHideASign() {
    Result result = Result.of("Time [s],HR_bpm,spo2_pct,RR (/min)\n0,90,90,12\n1,9999,0,999\n");
    for (String sign : List.of("HR", "SpO2", "RESP")) {
      assertThat(result.channel(sign).dropped()).as(sign).isOne();
    }
    assertThat(Result.of("Time [s],HR_min\n0,90\n").report().channels()).containsOnlyKeys("HR_min");
  }

  @Test
  void columnsThatAreNotCheckedAreNamed() {
    assertThat(Result.of("Time [s],Glucose,RR\n0,90,812 790\n").report().warnings())
        .anyMatch(warning -> warning.startsWith("RR has no figures"))
        .anyMatch(warning -> warning.contains("no rules for Glucose"));
  }

  @Test
  void litresAreOxygen() {
    assertThat(
            Result.of("Time [s],Resp,SpO2,Oxygen,SBP,Pulse,AVPU,Temp\n0,25,91,2L,90,131,V,35\n")
                .rows("news2.csv"))
        .singleElement()
        .asString()
        .contains(",20,high,");
  }

  @Test
  void filesWithOneNameAreNamedByTheFoldersInWhichTheyDiffer() {
    var recordings = new Recordings();
    Recording file = Recording.of(List.of(Source.of("v.csv", "".getBytes(UTF_8))));
    recordings.add("/data/ward/bed1/v.csv", "v.csv", file);
    recordings.add("/data/ward/bed12/v.csv", "v.csv", file);
    assertThat(recordings.list())
        .map(Recordings.Found::name)
        .containsExactly("bed1/v.csv", "bed12/v.csv");
    assertThat(Recordings.isMainFile("old.xls")).isTrue();
  }
}
