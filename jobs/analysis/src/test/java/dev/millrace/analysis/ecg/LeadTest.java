package dev.millrace.analysis.ecg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.sample.SyntheticEcg;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeadTest {
  private static final int HERTZ = 250;

  private final List<Double> times = new ArrayList<>();
  private final List<List<String>> beats = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(doubles = {62.5, 128, 360, 1000})
  void findsEveryBeatAcrossBlocks(double hertz) {
    EcgSummary summary = analyse(regular(hertz, 600, _ -> 0.75).millivolts(), hertz);
    assertBeatsAtTheirTimes();
    assertThat(summary.meanRate().orElseThrow()).isCloseTo(80, within(0.01));
    assertThat(summary.normalBeats()).isEqualTo(times.size());
    assertThat(summary.noSignal()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(doubles = {30, 45, 130, 200})
  void findsSlowAndFastRhythms(double rate) {
    analyse(regular(HERTZ, 60, _ -> 60 / rate).millivolts(), HERTZ);
    assertBeatsAtTheirTimes();
  }

  @ParameterizedTest
  @ValueSource(doubles = {-1, 1e-3, 1e6})
  void ignoresUnitPolarityAndOffset(double gain) {
    double[] samples = regular(HERTZ, 60, _ -> 0.8).millivolts();
    analyse(Arrays.stream(samples).map(value -> gain * (value + 300)).toArray(), HERTZ);
    assertBeatsAtTheirTimes();
  }

  @Test
  void bearsHumWanderAndNoise() {
    SyntheticEcg ecg = regular(HERTZ, 120, _ -> 0.8);
    ecg.sine(50, 0.5);
    ecg.sine(0.4, 2);
    ecg.noise(2, 0.2);
    analyse(ecg.millivolts(), HERTZ);
    assertBeatsAtTheirTimes();
  }

  @Test
  void tallWavesAfterBeatsAreNotBeats() {
    SyntheticEcg ecg = regular(HERTZ, 120, _ -> 0.8);
    times.forEach(seconds -> ecg.wave(seconds + 0.27, 0.04, 1.3));
    analyse(ecg.millivolts(), HERTZ);
    assertBeatsAtTheirTimes();
  }

  @Test
  void pacedWideBeatsCountOnce() {
    SyntheticEcg ecg = new SyntheticEcg(500, 60);
    for (int i = 0; i < 59; i++) {
      times.add(0.5 + i);
      ecg.wave(0.42 + i, 0.001, 3);
      ecg.wideBeat(0.5 + i);
    }
    ecg.noise(1, 0.01);
    assertThat(analyse(ecg.millivolts(), 500).beats()).isEqualTo(times.size());
  }

  @Test
  void followsSuddenChangesOfAmplitude() {
    double[] samples = regular(HERTZ, 120, _ -> 0.8).millivolts();
    for (int i = 40 * HERTZ; i < 80 * HERTZ; i++) {
      samples[i] /= 6;
    }
    analyse(samples, HERTZ);
    assertBeatsAtTheirTimes();
  }

  @Test
  void noiseAndHumAloneHaveNoBeats() {
    SyntheticEcg noise = new SyntheticEcg(HERTZ, 120);
    noise.noise(3, 1);
    assertThat(analyse(noise.millivolts(), HERTZ).noSignal())
        .containsExactly(new EcgSummary.Stretch(0, 120, "no beats"));
    SyntheticEcg hum = new SyntheticEcg(HERTZ, 120);
    hum.sine(50, 1);
    assertThat(analyse(hum.millivolts(), HERTZ).beats()).isZero();
  }

  @Test
  void earlyBeatsAreLabelledAndLeftOutOfVariability() {
    SyntheticEcg ecg = new SyntheticEcg(HERTZ, 80);
    for (int i = 0; i < 100; i++) {
      if (i == 60) {
        ecg.wideBeat(0.4 + 0.8 * i - 0.3);
      } else {
        ecg.normalBeat(0.4 + 0.8 * i - (i == 30 ? 0.25 : 0));
      }
    }
    EcgSummary summary = analyse(ecg.millivolts(), HERTZ);
    assertThat(beats.get(30).get(1)).isEqualTo("S");
    assertThat(beats.get(60).get(1)).isEqualTo("V");
    assertThat(summary.earlyBeats()).isEqualTo(2);
    assertThat(summary.variability().nnIntervals()).isEqualTo(99 - 4);
    assertThat(summary.variability().rmssdMillis().orElseThrow()).isLessThan(0.5);
  }

  @Test
  void noIntervalCrossesAGap() {
    double[] samples = regular(HERTZ, 100, _ -> 1).millivolts();
    Arrays.fill(samples, 20 * HERTZ, 20 * HERTZ + 25, Double.NaN);
    Arrays.fill(samples, 50 * HERTZ, 53 * HERTZ, 5);
    samples[70 * HERTZ] = Double.NaN;
    EcgSummary summary = analyse(samples, HERTZ);
    assertThat(summary.noSignal())
        .containsExactly(
            new EcgSummary.Stretch(20, 20.1, "missing"), new EcgSummary.Stretch(50, 53, "flat"));
    assertThat(summary.beats()).isEqualTo(97);
    assertThat(summary.variability().nnIntervals()).isEqualTo(94);
    assertThat(summary.maxRrMillis().orElseThrow()).isCloseTo(1000, within(2.0));
  }

  @Test
  void aGapOfYearsTakesNoTime() {
    Found found = Found.afterGap(100_000_000_000L, HERTZ, regular(HERTZ, 10, _ -> 1).millivolts());
    assertThat(found.beats()).hasSize(10);
    assertThat(found.beats().getFirst()).startsWith("100000000100");
  }

  @Test
  void timeMeasuresFollowTheirDefinitions() {
    HeartRateVariability variability = new HeartRateVariability();
    variability.add(1, 800);
    variability.add(2, 860);
    variability.add(3, 840);
    variability.skip();
    variability.add(5, 700);
    EcgSummary.Variability found = variability.finish();
    assertThat(found.sdnnMillis()).contains(71.181);
    assertThat(found.rmssdMillis()).contains(44.721);
    assertThat(found.pnn50()).contains(25.0);
    assertThat(found.lfHf()).isEmpty();
  }

  @Test
  void aSineWaveHasHalfOfItsSquaredAmplitudeAsPower() {
    DoubleUnaryOperator interval =
        at ->
            0.8
                + 0.04 * Math.sin(2 * Math.PI * 0.1 * at)
                + 0.02 * Math.sin(2 * Math.PI * 0.25 * at);
    EcgSummary.Variability found =
        analyse(regular(HERTZ, 600, interval).millivolts(), HERTZ).variability();
    assertThat(found.lf().orElseThrow()).isCloseTo(800, withinPercentage(5));
    assertThat(found.hf().orElseThrow()).isCloseTo(200, withinPercentage(10));
    assertThat(found.lfHf().orElseThrow()).isCloseTo(4, withinPercentage(10));
  }

  private SyntheticEcg regular(double hertz, double seconds, DoubleUnaryOperator interval) {
    SyntheticEcg ecg = new SyntheticEcg(hertz, seconds);
    for (double at = 0.4; at < seconds - 0.3; at += interval.applyAsDouble(at)) {
      times.add(at);
      ecg.normalBeat(at);
    }
    ecg.noise(1, 0.01);
    return ecg;
  }

  private EcgSummary analyse(double[] samples, double hertz) {
    Found found = Found.inLeads(hertz, samples);
    beats.addAll(found.beats());
    return found.summary();
  }

  private void assertBeatsAtTheirTimes() {
    assertThat(beats.size()).isEqualTo(times.size());
    for (int i = 0; i < times.size(); i++) {
      assertThat(Double.parseDouble(beats.get(i).get(2))).isCloseTo(times.get(i), within(0.012));
    }
  }
}
