package dev.millrace.analysis.job;

import static dev.millrace.analysis.job.Result.at;
import static dev.millrace.analysis.job.Result.lines;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.sample.SyntheticEcg;
import dev.millrace.tables.FormatQuestion;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Exports whose persons, items, units or cells are not plain, and the questions that they raise.
@Tag("slow")
final class QuestionsTest {
  /// Three stays of ten rows, with heart rates around 62, 87 and 112.
  private static String stays(String heading, IntFunction<String> label, boolean alternating) {
    return heading
        + ",time,HR\n"
        + lines(
            30,
            i -> {
              int stay = alternating ? i % 3 : i / 10;
              return label.apply(stay)
                  + ","
                  + at(3600L * i + (alternating ? 0 : 800_000L * stay))
                  + ","
                  + (60 + 25 * stay + i % 5);
            });
  }

  private static Stream<String> tablesOfSeveralPersons() {
    return Stream.of(
        stays("CSN", i -> "410023" + i, false),
        stays("Fall", i -> "" + (i + 1), false),
        stays("Box", i -> "" + (7 * i), true),
        stays("Who", List.of("Ash", "Elm", "Oak")::get, true),
        stays("icu_key", i -> i + ".0", false),
        stays("", i -> "a-" + i, false),
        "Sitzung,time [s],HR\n"
            + lines(6300, i -> (i / 2100) + "," + (i % 2100) + "," + (62 + 25 * (i / 2100))));
  }

  private static Stream<String> tablesWithAQuestion() {
    return Stream.concat(
        tablesOfSeveralPersons(),
        Stream.of(
            "Box,time,HR\n" + lines(30, i -> i % 3 + "," + at(60L * (i / 3)) + "," + (60 + i)),
            "Box,time,item,value\n"
                + lines(30, i -> i % 3 + "," + at(60L * (i / 3)) + ",HR," + (60 + i)),
            "Time,HR\n" + lines(20, i -> at(5L * i) + ",70,0,0"),
            "Time,HR\n02/03/2027 10:00,60\n",
            "offset,HR\n0,60\n5,61\n",
            "HR\n60\n61\n",
            "Time,HR\n00:01,60\n00:02,61\n",
            "Time,HR\n46095.8333,60\n46095.8433,61\n",
            "Date,HR\n20260314,60\n20260315,61\n",
            "Time,HR\n10:00,60\n11:00,61\n08:00,62\n",
            "Time,HR\n2027-10-31 02:40,60\n2027-10-31 02:50,61\n2027-10-31 02:00,62\n",
            "Time [s];HR;Weight\n0;60;1.234\n1;61;1.235\n"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("tablesWithAQuestion")
  void everyOfferedAnswerLeadsToFigures(String text) {
    List<FormatQuestion> questions = Result.of(text).report().doubts();

    assertThat(questions).hasSize(1);
    for (FormatQuestion.Choice choice : questions.getFirst().choices()) {
      Result result = Result.of(text, questions.getFirst().id() + "=" + choice.value());
      assertThat(result.report().failure()).as(choice.value()).isEmpty();
      assertThat(result.channel("HR").count())
          .as(choice.value())
          .isEqualTo(text.lines().count() - 1);
    }
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("tablesOfSeveralPersons")
  void aColumnThatMightTellPersonsApartIsAskedAbout(String text) {
    FormatQuestion question = Result.of(text).report().doubts().getFirst();

    assertThat(
            Result.of(text, question.id() + "=" + question.choices().getFirst().value())
                .report()
                .persons())
        .map(person ->
            Objects.requireNonNull(person.signs().get("HR")).values().mean().orElseThrow())
        .containsExactlyInAnyOrder(62.0, 87.0, 112.0);
  }

  @Test
  void theOtherColumnsOfADeviceRaiseNoQuestion() {
    Random random = new Random(1);
    String text =
        "Time,SpO2,Pulse,Motion,Battery,Steps,Reminder,Stage,Worn,Serial\n"
            + lines(
                600,
                i ->
                    String.join(
                        ",",
                        at(4L * i),
                        "" + (95 + random.nextInt(3)),
                        "" + (60 + random.nextInt(9)),
                        "" + random.nextInt(4),
                        "" + (100 - i / 100),
                        "" + (12_000 + i / 3),
                        "" + i / 500,
                        i % 200 < 90 ? "light" : "deep",
                        i % 50 == 0 ? "false" : "true",
                        "20731100"));

    assertThat(Result.of(text).report().persons()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "measurements.channel=VSTEST",
        "measurements.channel=VSTEST measurements.value=VSSTRESN"
      })
  void theItemsOfATrialAreKnownByTheirValues(String answers) {
    List<String> items =
        List.of(
            "Systolic Blood Pressure,127,mmHg,127,mmHg",
            "Pulse Rate,67,BEATS/MIN,67,BEATS/MIN",
            "Temperature,98.6,F,37,C");
    String text =
        "STUDYID,USUBJID,VSSEQ,VSTEST,VSORRES,VSORRESU,VSSTRESN,VSSTRESU,VSDTC,VSTPT\n"
            + lines(
                36,
                i ->
                    "S1,S1-00"
                        + i / 18
                        + ","
                        + (i % 18 + 1)
                        + ","
                        + items.get(i % 3)
                        + ","
                        + at(i / 6 % 3 * 86_400L)
                        + (i % 6 < 3 ? ",LYING" : ",STANDING"));
    Result result = Result.of(text, answers.isEmpty() ? new String[0] : answers.split(" ", -1));

    assertThat(result.counts()).containsExactly(36L, 36L, 0L, 0L);
    assertThat(result.report().persons()).hasSize(2);
    assertThat(result.report().channels().values())
        .map(one -> one.mean().orElseThrow())
        .containsExactly(127.0, 67.0, 37.0);
  }

  @Test
  void theValuesGoBeforeAUnitThatTheyContradict() {
    Result result =
        Result.of("Time,Temperature Fahrenheit\n" + lines(20, i -> at(3600L * i) + ",39.4"));

    assertThat(result.channel("Temp").count()).isEqualTo(20);
    assertThat(result.report().warnings()).singleElement().asString().contains("is read in °C");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Time,HR,Temp|%2$s,72,36.8,0,0,",
        "Time;HR;Temp|%2$s;72;36,8;1;2;3;4;5",
        "Time,HR,Temp|%s,%s,72,36.8"
      })
  void rowsMayHaveMoreCellsThanTheHeaderHasNames(String header, String row) {
    Result result = Result.of(header + "\n" + lines(20, i -> row.formatted(i + 1, at(5L * i))));

    assertThat(result.channel("HR").count()).isEqualTo(20);
    assertThat(result.channel("HR").mean()).contains(72.0);
    assertThat(result.channel("Temp").max()).contains(36.8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"65.0;85.0", "65|85", "\"[65, 85]\"", "65.0 85.0"})
  void eachNumberOfACellCounts(String cell) {
    Result result =
        Result.of(
            "Time,HR,BP\n" + lines(10, i -> at(60L * i) + "," + (i < 6 ? cell : "75") + ",120;80"));

    assertThat(result.channel("HR"))
        .extracting(Report.Channel::count, Report.Channel::mean)
        .containsExactly(16L, Optional.of(75.0));
    assertThat(result.rows("cleaned.csv").getFirst()).endsWith(",\"65;85\",120,80");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Ward 3\nSign,Unit,2027-03-15 22:00,2027-03-15 23:00,2027-03-16 00:00\nHR,bpm,70,72,74\nBP,mmHg,120/80,,118/76\n",
        "year,month,day,hour,minute,HR\n27,3,15,22,0,70\n27,3,15,23,0,74\n",
        "Date;Time;HR\n15.03.2027;22.00.00;70\n15.03.2027;22.01.10;74\n",
        "HR,when\n70,1805148000\n74,1805148060\n"
      })
  void timesAreFoundAcrossColumnsAndUnderAnyName(String text) {
    Result result = Result.of(text);

    assertThat(result.channel("HR").mean()).contains(72.0);
    assertThat(result.report().start().orElseThrow()).startsWith("2027-03-15T22:00:00");
  }

  @Test
  void theIntervalsOfAChestStrapGiveVariability() {
    Result result =
        Result.of(
            "Time;HR;RR [ms]\n"
                + lines(100, i -> at(i) + (i % 4 == 0 ? ";75;790|810" : ";75;800")));

    assertThat(result.report().ecg().orElseThrow().beats()).isEqualTo(126);
  }

  private static Stream<String> settings() {
    return Stream.of(
        lines(60, i -> "Setting " + i + "," + i),
        lines(40, i -> "Setting " + i + ": on"),
        lines(1500, i -> "Option" + i + "=" + i),
        "Parameter,Low,High\n" + lines(30, i -> "Limit " + i + ",50,120"),
        "Name,Date,Start time,Duration,Calories\nAsh,2027-03-15,22:00:00,00:10:00,12\n",
        "No,Date,Event\n" + lines(30, i -> i + ",2027-03-01,calibrated"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("settings")
  void aBlockOfSettingsMayPrecedeTheTable(String block) {
    Result result = Result.of(block + "\nTime,HR,SpO2\n" + lines(12, i -> at(60L * i) + ",72,97"));

    assertThat(result.counts()).containsExactly(12L, 12L, 0L, 0L);
    assertThat(result.channel("HR").mean()).contains(72.0);
  }

  @ParameterizedTest
  @CsvSource({
    "00:00:00:00 00:00:00:75 00:00:01:05, 1.05",
    "0:00:00:0 0:00:00:5 0:00:01:5, 1.5",
    "00:00:00:5 00:00:00:750 00:00:01:50, 1.05"
  })
  void fractionsOfOneLengthAreDecimals(String times, String last) {
    assertThat(
            Result.of("Time,HR\n" + times.replace(" ", ",70\n") + ",70\n")
                .rows("cleaned.csv")
                .getLast())
        .isEqualTo(last + ",70");
  }

  @ParameterizedTest
  @CsvSource({"100.15, 5", "130.16, 3", "128, 3", "249.95, 3"})
  void theRateIsThatOfTheTimes(double hertz, int decimals) {
    SyntheticEcg ecg = new SyntheticEcg(hertz, 100);
    IntStream.range(0, 100).forEach(second -> ecg.normalBeat(second + 0.5));
    double[] samples = ecg.millivolts();
    Result result =
        Result.of(
            "Time (s),ECG (mV)\n"
                + lines(
                    samples.length,
                    i ->
                        Math.rint(i / hertz * Math.pow(10, decimals)) / Math.pow(10, decimals)
                            + ","
                            + Math.rint(samples[i] * 100) / 100));

    assertThat(Double.parseDouble(result.rows("beats.csv").getLast().split(",", -1)[2]))
        .isCloseTo(99.5, within(0.01));
  }
}
