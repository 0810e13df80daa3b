package dev.millrace.analysis.job;

import static dev.millrace.analysis.job.Result.at;
import static dev.millrace.analysis.job.Result.lines;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.sample.SyntheticEcg;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.tables.Source;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Searches generated tables for breaches of the properties in `docs/design/analysis.md`.
/// `-Dmillrace.seeds=N` tries more of them.
@Tag("slow")
final class PropertiesTest {
  private static final int GREEN = 0;
  private static final int LOOK = 2;
  private static final int SEVERE = 3;
  private static final int ROWS = 300;
  private static final List<String> SIGNS = List.of("HR", "SpO2", "RESP", "BPSys");
  private static final int[] USUAL = {72, 96, 15, 120};
  private static final int[] LOW = {50, 90, 9, 90};
  private static final int[] CRITICAL = {22, 60, 3, 55};

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("millrace.seeds", 9));
  }

  /// A quiet patient with a place for an event. The seeds pass through all places and settings.
  private record Patient(long seed, int step, int from, int length, Template template) {
    static Patient of(long seed) {
      var random = new SplittableRandom(seed);
      int step = List.of(20, 30, 60).get(random.nextInt(3));
      int length = 6 + random.nextInt(8);
      int from = List.of(0, 50 + random.nextInt(150), ROWS - length).get((int) (seed % 3));
      return new Patient(
          seed,
          step,
          from,
          length,
          BuiltIn.findByName(List.of("standard", "sleep", "daily-life").get((int) (seed / 3 % 3)))
              .orElseThrow());
    }

    Patient longer() {
      return new Patient(seed, step, Math.min(from, ROWS - 2 * length), 2 * length, template);
    }

    /// @param event the values of some signs during the event
    List<String> rows(Map<Integer, Integer> event) {
      var random = new Random(seed);
      return IntStream.range(0, ROWS)
          .mapToObj(row ->
              at((long) row * step)
                  + IntStream.range(0, SIGNS.size())
                      .mapToObj(sign -> {
                        int quiet = USUAL[sign] + random.nextInt(3);
                        return "," + (isIll(row) ? event.getOrDefault(sign, quiet) : quiet);
                      })
                      .collect(Collectors.joining()))
          .toList();
    }

    boolean isIll(int row) {
      return row >= from && row < from + length;
    }

    Result analyse(String header, List<String> rows) {
      return Result.of(
          Source.of("in.csv", (header + "\n" + String.join("\n", rows)).getBytes(UTF_8)), template);
    }

    Result analyse(List<String> rows) {
      return analyse("Time," + String.join(",", SIGNS), rows);
    }

    int rank(Map<Integer, Integer> event) {
      return PropertiesTest.rank(analyse(rows(event)));
    }
  }

  private static int rank(Result result) {
    assertThat(result.report().failure()).isEmpty();
    Assessment found = result.assessment();
    return found
        .severity()
        .map(worst -> worst == Severity.SEVERE ? SEVERE : LOOK)
        .orElse(found.obstacles().isEmpty() ? GREEN : 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void worseIsNeverBetter(long seed) {
    Patient patient = Patient.of(seed);
    var random = new SplittableRandom(seed);
    int sign = (int) (seed % 4);
    int other = (sign + 1 + random.nextInt(3)) % 4;
    int value = random.nextInt(CRITICAL[sign] + 1, USUAL[sign]);
    int rank = patient.rank(Map.of(sign, value));
    assertThat(patient.rank(Map.of())).isEqualTo(GREEN);
    assertThat(patient.rank(Map.of(sign, random.nextInt(CRITICAL[sign], value))))
        .as("deeper")
        .isGreaterThanOrEqualTo(rank);
    assertThat(patient.longer().rank(Map.of(sign, value)))
        .as("longer")
        .isGreaterThanOrEqualTo(rank);
    assertThat(
            patient.rank(Map.of(sign, value, other, random.nextInt(CRITICAL[other], USUAL[other]))))
        .as("second sign")
        .isGreaterThanOrEqualTo(rank);
    assertThat(patient.longer().rank(Map.of(0, 0, 1, 0, 2, 0, 3, 0))).as("zeros").isEqualTo(SEVERE);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void zerosInAPartOfAnEpisodeNeverHelp(long seed) {
    Patient patient = Patient.of(seed).longer();
    var random = new SplittableRandom(seed);
    int sign = (int) (seed % 4);
    int value =
        sign == 0 && random.nextBoolean()
            ? random.nextInt(101, 220)
            : random.nextInt(CRITICAL[sign], LOW[sign]);
    List<String> ill = patient.rows(Map.of(sign, value));
    List<String> zeros = patient.rows(Map.of(sign, 0));
    int rank = rank(patient.analyse(ill));
    int last = patient.from + patient.length - 1;
    for (List<Integer> kept :
        List.of(
            List.of(patient.from),
            List.of(last),
            random.ints(2, patient.from, last).boxed().toList())) {
      Result result =
          patient.analyse(
              IntStream.range(0, ROWS)
                  .mapToObj(i -> (kept.contains(i) ? ill : zeros).get(i))
                  .toList());
      assertThat(rank(result))
          .as("%s in rows %s: %s", value, kept, result.assessment().headline())
          .isGreaterThanOrEqualTo(rank);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void zerosAreNamedAndNeedALookBesideAnAbnormalSign(long seed) {
    Patient any = Patient.of(seed);
    // Zeros before the first value are those of a sensor that is not yet attached.
    var patient = new Patient(seed, any.step, Math.max(2, any.from), any.length, BuiltIn.STANDARD);
    var random = new SplittableRandom(seed);
    int sign = List.of(0, 1, 3).get(random.nextInt(3));
    int other = (sign + 1 + random.nextInt(3)) % 4;
    assertThat(any.analyse(any.rows(Map.of(sign, 0))).assessment().headline())
        .containsPattern(SIGNS.get(sign) + " (reads 0|has no usable value)");
    assertThat(patient.rank(Map.of(sign, 0, other, LOW[other] - 1))).isGreaterThanOrEqualTo(LOOK);
    assertThat(patient.rank(Map.of(sign, 0, sign == 0 ? 1 : 0, sign == 0 ? 83 : 135)))
        .isEqualTo(SEVERE);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void hidingNeverHelps(long seed) {
    Patient patient = Patient.of(seed);
    int sign = (int) (seed % 4);
    List<String> rows = patient.rows(Map.of(sign, CRITICAL[sign]));
    List<String> quiet = patient.rows(Map.of());
    List<IntFunction<String>> spoilers =
        List.of(
            i -> rows.get(i) + ",unwell",
            i -> rows.get(i).replaceFirst(",", ",,"),
            i -> rows.get(i).replace("-03-", "-13-"),
            i -> quiet.get(i) + "\n" + rows.get(i));
    for (IntFunction<String> spoil : spoilers) {
      assertThat(
              rank(
                  patient.analyse(
                      IntStream.range(0, ROWS)
                          .mapToObj(i -> patient.isIll(i) ? spoil.apply(i) : rows.get(i))
                          .toList())))
          .as(spoil.apply(patient.from))
          .isGreaterThan(GREEN);
    }
    assertThat(rank(patient.analyse(rows.subList(0, patient.from + 1))))
        .as("cut")
        .isGreaterThan(GREEN);
    assertThat(
            rank(
                patient.analyse(
                    IntStream.range(0, ROWS)
                        .mapToObj(i -> quiet.get(i) + (i == 40 ? ",asleep" : ""))
                        .toList())))
        .as("a harmless row")
        .isEqualTo(GREEN);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aPlantedEventIsNamedWithItsLengthAndTime(long seed) {
    Patient patient = Patient.of(seed);
    for (Map<Integer, Integer> event :
        List.of(Map.of(0, 33), Map.of(0, 170), Map.of(1, 78), Map.of(3, 65))) {
      List<String> rows = new ArrayList<>(patient.rows(event));
      rows.set(30, new Patient(seed, patient.step, 30, 1, patient.template).rows(event).get(30));
      Result result = patient.analyse(rows);
      assertThat(rank(result)).isGreaterThanOrEqualTo(LOOK);
      assertThat(result.assessment().headline())
          .contains(" for " + FindingFormatter.duration(patient.length * patient.step) + ";");
      assertThat(result.assessment().findings().getFirst().seconds())
          .contains((double) patient.from * patient.step);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theSameRatesGiveTheSameOutcomeInEachForm(long seed) {
    Patient patient = Patient.of(seed);
    var random = new SplittableRandom(seed);
    int rate = List.of(26, 34, 45, 80, 170).get((int) (seed % 5));
    int from = 130 * (int) (seed % 3);
    DoubleUnaryOperator rates = second -> second >= from && second < from + 100 ? rate : 70;
    List<Long> millis = new ArrayList<>();
    var ecg = new SyntheticEcg(100, 360);
    ecg.noise(seed, 0.01);
    for (double second = 0.4;
        second < 360;
        second += 60 / rates.applyAsDouble(second) * random.nextDouble(0.99, 1.01)) {
      millis.add(Math.round(1000 * second));
      ecg.normalBeat(second);
    }
    double[] samples = ecg.millivolts();
    int ofTable =
        rank(
            patient.analyse(
                "seconds,HR", List.of(lines(360, i -> i + "," + rates.applyAsDouble(i)))));
    Map.of(
            "RR",
            lines(millis.size() - 1, i -> "" + (millis.get(i + 1) - millis.get(i))),
            "seconds,label",
            lines(millis.size(), i -> millis.get(i) / 1000.0 + ",N"),
            "ms,II",
            lines(samples.length, i -> 10 * i + "," + Math.round(1000 * samples[i])))
        .forEach((header, text) -> {
          Result result = patient.analyse(header, List.of(text));
          assertThat(rank(result))
              .as("%s at %s: %s", header, rate, result.assessment().headline())
              .isEqualTo(ofTable);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"C", "F", "K", "h"})
  void namesAndZonesChangeNoFigure(String ward) {
    IntFunction<String> item =
        i -> i % 2 == 0 ? ",Heart Rate," + (140 + i % 7) : ",SpO2," + (78 + i % 3);
    Result plain = Result.of("time,item,value\n" + lines(40, i -> at(i / 2 * 60L) + item.apply(i)));
    Result named =
        Result.of(
            "patient,ward,time,item,value\n"
                + lines(
                    40,
                    i ->
                        Normalizer.normalize(
                                "Zoë", i < 20 ? Normalizer.Form.NFC : Normalizer.Form.NFD)
                            + ","
                            + ward
                            + ","
                            + at(i / 2 * 60L)
                            + "+09:00"
                            + item.apply(i)));
    assertThat(Summaries.of(named.report()).persons())
        .singleElement()
        .satisfies(one ->
            assertThat(one.signs())
                .isEqualTo(Summaries.of(plain.report()).persons().getFirst().signs()));
    assertThat(named.assessment().headline()).containsPattern("at 13:\\d\\d UTC");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HR,SpO2,RESP | 72,97,15  | 0,0,0          | 3  | Nothing stands out
          HR,SpO2,RESP | 72,97,15  | 0,97,15        | 5  | Could not be judged: HR reads 0 for 5 min
          HR,SpO2,RESP | 72,97,15  | 0,91,15        | 2  | HR reads 0 for 2 min, beginning at 22:30, which may be an arrest
          HR,SpO2      | 72,97     | 0,97           | 3  | Nothing stands out in HR and SpO2; HR reads 0 for 3 min
          HR,SpO2      | 72,97     | 0,92           | 1  | Nothing stands out
          HR,SpO2      | 72,97     | 0,85           | 1  | HR reads 0 for 1 min
          HR,SpO2      | 72,97     | 72,0           | 8  | Could not be judged: SpO2 reads 0 for 8 min
          HR,ABPSys    | 72,120    | 72,0           | 8  | Could not be judged: ABPSys reads 0 for 8 min
          HR,ABPSys    | 72,120    | 0,0            | 2  | Could not be judged: HR reads 0 for 2 min
          HR,ring_temp | 72,30     | 72,31          | 5  | Nothing stands out in HR; not checked: ring_temp
          SpO2,hr_rmssd | 97,25    | 97,26          | 5  | Nothing stands out in SpO2; not checked: hr_rmssd
          HR,PULSE     | 72,72     | 0,72           | 5  | Nothing stands out
          HR,SpO2,RESP | 72,97,15  | 98,92,23       | 5  | HR, SpO2 and RESP together have 5
          HR,ring_spo2 | 72,68     | 72,66          | 5  | SpO2 under 90
          HR,NIBP      | 72,120/80 | 72,176/138     | 5  | NBPDias over 110
          SpO2,Oxygen  | 97,2L     | 97,V60         | 1  | Oxygen reaches "V60"
          SpO2,Oxygen  | 97,0      | 97,0.6         | 1  | Oxygen reaches "0.6"
          SpO2,Oxygen  | 97,air    | 97,0.5         | 1  | Oxygen reaches "0.5"
          SpO2,Oxygen  | 97,0.21   | 97,1           | 1  | Oxygen reaches "1"
          SpO2,Oxygen  | 97,0.21   | 97,0.28        | 1  | Nothing stands out
          SpO2,Oxygen  | 97,2      | 97,0.5         | 1  | Nothing stands out
          SpO2,Oxygen  | 97,0      | 97,1           | 1  | Nothing stands out
          SpO2,Oxygen  | 97,NC 0.5 | 97,0.6 L       | 1  | Nothing stands out
          SpO2,Oxygen [L/min] | 97,0.5 | 97,0.6     | 1  | Nothing stands out
          HR           | 72        | 0              | 3  | Nothing stands out
          HR           | 72        | 0              | 4  | HR reads 0 for 4 min, beginning at 22:30, with no other sign of life
          HR,SpO2,RESP | 72,97,15  | 72,0,0         | 2  | SpO2 reads 0 for 2 min, beginning at 22:30, while another sign
          PULSE,SpO2   | 72,97     | 0,0            | 3  | Nothing stands out in PULSE and SpO2; PULSE reads 0 for 3 min, beginning at 22:30, taken for a loose sensor, as are the zeros of SpO2
          HR,Alarm     | 72,       | 72,** ASYSTOLE | 1  | An alarm or note reads
          HR,Note      | 72,       | 72,no apnoea   | 1  | Nothing stands out in HR; not checked: Note
          HR           | 65.0;98.0 | 66.0;20.0      | 20 | Nothing stands out in HR
          """)
  void theHeadlineSaysWhatHappened(
      String header, String usual, String other, int minutes, String headline) {
    assertThat(
            Result.of(
                    "Time,"
                        + header
                        + "\n"
                        + lines(
                            100,
                            i -> at(60L * i) + "," + (i >= 30 && i < 30 + minutes ? other : usual)))
                .assessment()
                .headline())
        .startsWith(headline);
  }

  /// Returns the rank of two hours of a heart rate with a row every 10 seconds.
  private static int rankOfRates(String template, IntFunction<Integer> rate) {
    String table = "Time,HR\n" + lines(720, i -> at(10L * i) + "," + rate.apply(i));
    return rank(
        Result.of(
            Source.of("in.csv", table.getBytes(UTF_8)),
            BuiltIn.findByName(template).orElseThrow()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"standard", "vitals", "sleep", "daily-life"})
  void aLongerEventIsNeverMilderUpToTheWholeDay(String name) {
    Template template = BuiltIn.findByName(name).orElseThrow();
    for (String ill : List.of("35,15", "108,15", "133,15", "190,15", "72,33")) {
      int before = GREEN;
      for (int rows : List.of(1, 10, 120, 1000, 2880)) {
        int from = (2880 - rows) / 2;
        String table =
            "Time,HR,RESP,SpO2\n"
                + lines(
                    2880,
                    i ->
                        at(30L * i)
                            + ","
                            + (i >= from && i < from + rows ? ill : "72,15")
                            + ","
                            + (96 + i % 3));
        int rank = rank(Result.of(Source.of("in.csv", table.getBytes(UTF_8)), template));
        assertThat(rank)
            .as("%s in %s rows", ill, rows)
            .isGreaterThanOrEqualTo(rows >= 1000 ? Math.max(LOOK, before) : before);
        before = rank;
      }
    }
  }

  @Test
  void anHourOfSportIsGreenInDailyLife() {
    assertThat(rankOfRates("daily-life", i -> (i > 200 && i < 560 ? 133 : 70) + i % 3))
        .isEqualTo(GREEN);
  }

  @Test
  void zerosWithoutARecoveryAreNotGreen() {
    assertThat(rankOfRates("standard", i -> i > 300 && i < 400 && i % 19 > 0 ? 0 : 72))
        .as("single values between")
        .isGreaterThan(GREEN);
    assertThat(rankOfRates("standard", i -> i > 705 ? 0 : 72))
        .as("until the end")
        .isGreaterThan(GREEN);
    assertThat(rankOfRates("standard", i -> i % 200 > 185 ? 0 : 72))
        .as("far apart")
        .isEqualTo(GREEN);
  }

  @ParameterizedTest
  @CsvSource({"54,12,0", "168,2,0", "28,2,3"})
  void aWatchThatSlipsAtRestOrInExerciseIsNoArrest(int before, int zeros, int rank) {
    assertThat(
            rankOfRates(
                "daily-life", i -> i == 300 ? before : i > 300 && i <= 300 + zeros ? 0 : 75))
        .isEqualTo(rank);
  }

  @ParameterizedTest
  @CsvSource({
    "no VT/VF,0",
    "No VT or VF overnight,0",
    "denies apnoea,0",
    "Apnoea: none,0",
    "hx of cardiac arrest,0",
    "no pulse asystole,3",
    "not responding cardiac arrest,3",
    "ALARM_ASYSTOLE,3",
    "asystole: no pulse,3",
    "AFib and apnea,2",
    "A-Fib and apnea,2",
    "atrial fibrillation and apnea,2",
    "cystic fibrosis with apnea,2",
    "asymptomatic apnea,2",
    "apnea but no VF,2",
    "apnea without cardiac arrest,2",
    "AFib then VFib,3",
    "V-Tach/Fib,3",
    "ventricular fibrillation,3",
    "apnea then respiratory arrest,3",
    "found unresponsive during the night round in asystole,3"
  })
  void onlyADeniedAlarmIsPassedOver(String note, int rank) {
    assertThat(
            rank(
                Result.of(
                    "Time,HR,Note\n"
                        + lines(30, i -> at(60L * i) + ",72," + (i == 9 ? note : "calm")))))
        .isEqualTo(rank);
  }

  @Test
  void aFalseValueOfAProbeThatIsPutBackIsNotExtended() {
    assertThat(
            rank(
                Result.of(
                    "seconds,SpO2\n"
                        + lines(1800, i -> i + "," + (i / 180 == 3 ? 0 : i == 720 ? 75 : 97)))))
        .isEqualTo(GREEN);
  }

  @Test
  void zerosDoNotEndAnEpisodeOfSeveralSigns() {
    assertThat(
            rank(
                Result.of(
                    "seconds,HR,SpO2,RESP\n"
                        + lines(
                            300,
                            i ->
                                10 * i
                                    + (i == 90
                                        ? ",98,92,23"
                                        : i / 9 == 10 ? ",98,0,23" : ",72,94,15")))))
        .isEqualTo(LOOK);
  }

  @Test
  void aRejectedRowConcernsOnlyItsPerson() {
    Result result =
        Result.of(
            "Patient,Time,HR\n"
                + lines(60, i -> "P" + i / 30 + "," + at(60L * i) + (i == 40 ? ",150,x" : ",70")));
    assertThat(Summaries.of(result.report()).persons())
        .map(one -> one.reasons().size())
        .containsExactly(0, 1);
  }

  @Test
  void spotChecksHaveNoLength() {
    Result result =
        Result.of(
            "Time,SpO2\n" + lines(20, i -> at(86_400L * i) + "," + (i == 9 ? 88 : 96 + i % 3)));
    assertThat(result.assessment().headline()).startsWith("SpO2 under 90 in 1 of 20 readings");
    assertThat(result.sign("SpO2").oximetry()).isEmpty();
    assertThat(result.rows("episodes.csv")).singleElement().asString().endsWith(",88,,");
  }

  @Test
  void singleHighSamplesRaiseNoBaseline() {
    assertThat(
            Result.of("seconds,SpO2\n" + lines(900, i -> 4 * i + (i % 15 == 7 ? ",98" : ",94")))
                .sign("SpO2")
                .burden()
                .orElseThrow()
                .desaturations3PerHour())
        .contains(0.0);
  }

  @Test
  void anArterialWaveYieldsItsPressuresAndOtherWavesAreNamed() {
    Result result =
        Result.of(
            "ms,ABP [mmHg],CVP [mmHg]\n"
                + lines(
                    3000,
                    i -> 40 * i + "," + Math.round(40 + 12 * Math.sin(i / 3.0)) + "," + i % 7));
    assertThat(result.assessment().headline())
        .startsWith("ABP wave Sys under 90 for 2 min; lowest 52");
    assertThat(result.sign("ABP wave Dias").values().min()).contains(28.0);
    assertThat(result.assessment().notChecked()).contains("CVP").doesNotContain("ABP");
  }

  @Test
  void aHeaderThatOnlyALaterOneRevealsIsRead() {
    assertThat(
            Result.of(
                    "Time,HR\n"
                        + lines(60, i -> i + ",70")
                        + "a,b,c\n1,2,3\nTime,HR,a,b\n60,70,1,2\n")
                .channel("HR")
                .count())
        .isEqualTo(61);
  }
}
