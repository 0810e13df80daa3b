package dev.millrace.analysis.ecg;

import static dev.millrace.client.operation.CohortOperations.Assessment.Outcome.NEEDS_LOOK;
import static dev.millrace.client.operation.CohortOperations.Assessment.Outcome.NOTHING_STANDS_OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.sample.SyntheticEcg;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.tables.CsvWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Generated ECGs with pauses, runs, ventricular beats and artefacts.
@Tag("slow")
final class ArrhythmiasTest {
  private static final int HERTZ = 200;

  @ParameterizedTest
  @CsvSource({
    "0.43, 1.4, 0.018, 0.12",
    "0.36, 1.2, 0.025, 0.1",
    "0.40, -1.0, 0.025, 0.05",
    "0.45, 0.7, 0.03, 0.0",
    "0.38, 2.0, 0.035, 0.1",
    "0.42, -1.5, 0.02, 0.4",
    "0.52, 1.0, 0.03, 0.1"
  })
  void aTallWaveAfterATWaveIsABeat(double coupling, double height, double width, double ownT) {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 66);
    for (int i = 0; i < 50; i++) {
      ecg.normalBeat(0.5 + 1.3 * i);
      ecg.wave(0.5 + 1.3 * i + coupling, width, height);
      ecg.wave(0.56 + 1.3 * i + coupling, width, -height / 3);
      ecg.wave(0.78 + 1.3 * i + coupling, 0.05, -ownT * height);
    }
    ecg.noise(1, 0.02);
    EcgSummary summary = Found.inLeads(HERTZ, ecg.millivolts()).summary();

    assertThat(summary.beats()).isEqualTo(100);
    assertThat(summary.events().orElseThrow().ventricularBeats()).isEqualTo(50);
  }

  @ParameterizedTest
  @CsvSource({
    "0.3, 0.014, 1",
    "0.38, 0.014, 1",
    "0.44, 0.014, 1",
    "0.38, 0.022, 1.2",
    "0.44, 0.022, 1.2"
  })
  void aNarrowWaveAfterEachBeatIsNeverGreen(double delay, double width, double height) {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 56);
    for (int i = 0; i < 50; i++) {
      ecg.normalBeat(0.5 + 1.1 * i);
      ecg.wave(0.5 + 1.1 * i + delay, width, height);
    }
    ecg.noise(1, 0.02);

    assertThat(Found.inLeads(HERTZ, ecg.millivolts()).assessment().outcome())
        .isNotEqualTo(NOTHING_STANDS_OUT);
  }

  @ParameterizedTest
  @CsvSource({"0.31, 0.03, 1.2", "0.36, 0.04, 1.3", "0.40, 0.055, -1.2", "0.34, 0.025, 0.9"})
  void aLateAndTallTWaveIsNone(double delay, double width, double height) {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 60);
    for (int i = 0; i < 50; i++) {
      ecg.normalBeat(0.5 + 1.2 * i);
      ecg.wave(0.75 + 1.2 * i, 0.045, -0.28);
      ecg.wave(0.5 + 1.2 * i + delay, width, height);
    }
    ecg.sine(0.3, 0.3);
    ecg.noise(1, 0.04);

    assertThat(Found.inLeads(HERTZ, ecg.millivolts()).summary().beats()).isEqualTo(50);
  }

  @ParameterizedTest
  @CsvSource({"7, 0, 400", "3, 0, 350", "12, 0, 450", "20, 0, 400", "0, 8, 400"})
  void aRunWithOneSuddenEndIsLeftOut(int warmUp, int coolDown, int fastest) {
    Found found = intervals(ramps(warmUp, coolDown, fastest));

    assertThat(found.quality().fastRuns()).isOne();
    assertThat(found.summary().variability().sdnnMillis().orElseThrow()).isLessThan(30);
    assertThat(found.assessment().outcome()).isEqualTo(NEEDS_LOOK);
  }

  @Test
  void effortIsNoRun() {
    assertThat(intervals(ramps(30, 60, 500)).quality().fastRuns()).isZero();
  }

  private static List<Double> ramps(int warmUp, int coolDown, double fastest) {
    List<Double> millis = new ArrayList<>();
    IntStream.range(0, 120).forEach(i -> millis.add(800 + 15 * Math.sin(i)));
    IntStream.range(0, warmUp)
        .forEach(i -> millis.add(800 - (800 - fastest) * (i + 1) / (warmUp + 1)));
    IntStream.range(0, 50).forEach(_ -> millis.add(fastest));
    IntStream.range(0, coolDown)
        .forEach(i -> millis.add(fastest + (800 - fastest) * (i + 1) / (coolDown + 1)));
    IntStream.range(0, 120).forEach(i -> millis.add(800 + 15 * Math.sin(i)));
    return millis;
  }

  @Test
  void atrialSalvosBetweenSlowBeatsAreEarly() {
    Random random = new Random(1);
    List<Double> millis = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      millis.add(
          1400 + 1500 * random.nextDouble() * random.nextDouble() + (i % 40 == 0 ? 3000 : 0));
      random.doubles(random.nextInt(8)).forEach(share -> millis.add(680 + 100 * share));
    }

    assertThat(intervals(millis).summary().earlyBeats())
        .isBetween((millis.size() - 300L) * 9 / 10, millis.size() - 300L);
  }

  @Test
  void aLongVentricularRunIsNotItsOwnModel() {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 240);
    double at = 0.5;
    for (int i = 0; at < 239; i++) {
      boolean wide = i >= 100 && i < 190;
      at += wide ? 0.58 : 0.7;
      if (wide) {
        ecg.wideBeat(at);
      } else {
        ecg.normalBeat(at);
      }
    }
    ecg.noise(1, 0.02);

    assertThat(Found.inLeads(HERTZ, ecg.millivolts()).assessment().headline())
        .startsWith("Run of 90 V beats at 103 a minute");
  }

  @ParameterizedTest
  @CsvSource({"1, 10, true", "2, 30, true", "3, 50, true", "4, 25, false", "5, 70, true"})
  void aCleanLeadGoesBeforeOneWithSpikes(long seed, int spikes, boolean first) {
    SyntheticEcg clean = new SyntheticEcg(HERTZ, 60);
    SyntheticEcg spiky = new SyntheticEcg(HERTZ, 60);
    for (int i = 0; i < 66; i++) {
      clean.normalBeat(0.5 + 0.9 * i);
      spiky.normalBeat(0.5 + 0.9 * i);
    }
    Random random = new Random(seed);
    random
        .doubles(spikes, 0, 60)
        .forEach(at ->
            spiky.wave(at, 0.012, (random.nextBoolean() ? 1 : -1) * (1 + random.nextDouble())));
    clean.noise(1, 0.02);
    spiky.noise(2, 0.02);
    Found found =
        first
            ? Found.inLeads(HERTZ, spiky.millivolts(), clean.millivolts())
            : Found.inLeads(HERTZ, clean.millivolts(), spiky.millivolts());

    assertThat(found.summary().beats()).isEqualTo(66);
    assertThat(found.summary().earlyBeats()).isZero();
    assertThat(found.summary().lead()).isEqualTo(first ? "II" : "I");
  }

  @ParameterizedTest
  @CsvSource({"2.5, 0.02", "3.6, 0.02", "3.6, 0", "5, 0.02", "12, 0.02", "12, 0"})
  void aPauseNeedsALookHoweverLongItIs(double pause, double noise) {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 96 + pause);
    IntStream.range(0, 120)
        .forEach(i -> ecg.normalBeat(0.5 + 0.8 * i + (i > 60 ? pause - 0.8 : 0)));
    ecg.noise(1, noise);
    Found found = Found.inLeads(HERTZ, ecg.millivolts());
    Report.Point longest = found.summary().events().orElseThrow().longestPause().orElseThrow();

    assertThat(longest.value()).isCloseTo(pause, within(0.02));
    assertThat(longest.seconds()).isCloseTo(48.5, within(0.02));
    assertThat(found.assessment().outcome()).isEqualTo(pause < 3 ? NOTHING_STANDS_OUT : NEEDS_LOOK);
  }

  @ParameterizedTest
  @CsvSource({"0.02, No beat until the end", "0, Could not be judged: the ECG ends in a flat line"})
  void beatsThatDoNotComeBackAreNeverGreen(double noise, String headline) {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 104);
    IntStream.range(0, 120).forEach(i -> ecg.normalBeat(0.5 + 0.8 * i));
    ecg.noise(1, noise);

    assertThat(Found.inLeads(HERTZ, ecg.millivolts()).assessment().headline()).startsWith(headline);
  }

  @Test
  void aSlowMinuteInANormalHourNeedsALook() {
    Found found =
        intervals(
            IntStream.range(0, 4000)
                .mapToObj(i -> 800 + Math.max(0, 1000.0 - Math.abs(i - 2000) * 8))
                .toList());

    assertThat(found.assessment().headline())
        .startsWith("Heart rate under 50 for 3 min 40 s; lowest 3");
    assertThat(found.summary().events().orElseThrow().lowestRate().orElseThrow().value())
        .isCloseTo(33.6, within(0.5));
    assertThat(found.summary().events().orElseThrow().highestRate().orElseThrow().value())
        .isEqualTo(75);
  }

  @ParameterizedTest
  @CsvSource({"600,0.08,7,0.05", "800,0.08,7,0.12", "800,0.15,9,0.25", "1000,0.12,4.5,0.12"})
  void prematureBeatsWithBreathingAreNoFibrillation(
      double mean, double depth, double cycleBeats, double chance) {
    Random random = new Random(1);
    List<Double> millis = new ArrayList<>();
    for (int i = 0; i < 700; i++) {
      millis.add(
          mean
              * (1
                  + depth * Math.sin(2 * Math.PI * i / cycleBeats)
                  + 0.015 * random.nextGaussian()));
    }
    long premature = 0;
    for (int i = 2; i < 698; i++) {
      if (random.nextDouble() < chance) {
        double advance = millis.get(i) * random.nextDouble(0.3, 0.5);
        millis.set(i, millis.get(i) - advance);
        i++;
        millis.set(i, millis.get(i) + advance);
        premature++;
      }
    }
    EcgSummary summary = intervals(millis).summary();

    assertThat(summary.atrialFibrillation().orElseThrow().episodes()).isZero();
    assertThat(summary.earlyBeats()).isCloseTo(premature, within(premature / 10));
  }

  @ParameterizedTest
  @CsvSource({"1150,0.2,false", "1400,0.11,false", "700,0.2,true", "1150,0.01,true"})
  void theBurdenOfASlowIrregularRhythmIsLeftOpen(double mean, double scatter, boolean conclusive) {
    Random random = new Random(1);
    Found found =
        intervals(
            IntStream.range(0, 600)
                .mapToObj(_ -> mean * Math.exp(scatter * random.nextGaussian()))
                .toList());

    assertThat(found.summary().atrialFibrillation().orElseThrow().conclusive())
        .isEqualTo(conclusive);
  }

  @ParameterizedTest
  @CsvSource({"0.2,0.24,-0.3,false", "0,0.24,-0.3,true", "0,0.3,0.4,true"})
  void wideBeatsAreVentricularUnlessTheyFollowPWaves(
      double heightOfP, double delayOfT, double heightOfT, boolean ventricular) {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 45);
    for (int i = 0; i < 92; i++) {
      double at = 0.5 + 0.485 * i + 0.006 * Math.sin(i);
      ecg.wave(at - 0.16, 0.02, heightOfP);
      ecg.wave(at, 0.03, 1.2);
      ecg.wave(at + delayOfT, 0.045, heightOfT);
    }
    ecg.noise(1, 0.01);
    Found found = Found.inLeads(HERTZ, ecg.millivolts());

    assertThat(found.assessment().severity())
        .contains(ventricular ? Severity.SEVERE : Severity.MODERATE);
    assertThat(found.assessment().headline().endsWith("a bundle branch block is possible"))
        .isEqualTo(ventricular);
  }

  private static Found intervals(List<Double> millis) {
    return Found.of((output, findings) -> {
      var list = new IntervalAnalysis("RR", CsvWriter::plain, BuiltIn.STANDARD, output, findings);
      for (double one : millis) {
        list.add(one);
      }
      list.finish();
    });
  }
}
