package dev.millrace.analysis.qrs;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Splits each gap-free run of ECG samples into overlapping five-minute blocks, and finds the
/// heartbeats in each block. An ECG has one or more *leads* (channels), which are sampled together.
///
/// The block boundaries depend only on where a run begins. Signals with a high sampling rate are
/// first downsampled to between 180 and 360 samples per second, by adding up consecutive samples.
/// That loses nothing that beat detection needs, because its filters pass only lower frequencies.
final class Blocks {
  private static final double WORKING_HERTZ = 180;
  private static final double BLOCK_SECONDS = 300;

  /// A block doesn't report beats that are this close to a boundary with another block. The
  /// overlapping block reports them instead.
  private static final double MARGIN_SECONDS = 15;

  private static final double SHORTEST_RUN_SECONDS = 1;

  private final double hertz;
  private final int downsamplingFactor;
  private final QrsFinder.Listener listener;

  /// The downsampled samples, indexed by lead and then by position. Each is the sum of
  /// `downsamplingFactor` input samples.
  private final double[][] block;

  /// One filter per lead, which removes the false beats found while the heart isn't beating.
  private final List<AsystoleFilter> asystoleFilters;

  /// The most recent shape of a normal beat in each lead, carried over from block to block.
  private final Map<Integer, BeatTemplate> lastNormalTemplates = new HashMap<>();

  private final int marginSamples;

  /// The number of complete downsampled samples in `block`.
  private int samplesInBlock;

  /// How many input samples have been added up so far for the next downsampled sample.
  private int samplesInCurrentSum;

  /// The number of the first sample in the block, counted before downsampling.
  private long start;

  /// Beats and gaps before this time have already been passed to the listener.
  private double reportedUntilSeconds;

  Blocks(int leads, double hertz, QrsFinder.Listener listener) {
    this.hertz = hertz;
    this.downsamplingFactor = Math.max(1, (int) (hertz / WORKING_HERTZ));
    this.listener = listener;
    this.block = new double[leads][(int) (BLOCK_SECONDS * hertz / downsamplingFactor)];
    this.asystoleFilters = Stream.generate(AsystoleFilter::new).limit(leads).toList();
    this.marginSamples = (int) (MARGIN_SECONDS * hertz / downsamplingFactor);
  }

  /// Adds one input sample for each lead.
  void add(double[] values) {
    for (int lead = 0; lead < block.length; lead++) {
      block[lead][samplesInBlock] =
          samplesInCurrentSum == 0 ? values[lead] : block[lead][samplesInBlock] + values[lead];
    }
    if (++samplesInCurrentSum == downsamplingFactor) {
      samplesInCurrentSum = 0;
      if (++samplesInBlock == block[0].length) {
        endBlock();
      }
    }
  }

  /// Adds a range of the samples of each lead.
  void addAll(double[][] leads, int from, int to) {
    for (int at = from; at < to; ) {
      // Take as many input samples as still fit in the block.
      int length =
          Math.min(
              to - at,
              (block[0].length - samplesInBlock) * downsamplingFactor - samplesInCurrentSum);
      for (int lead = 0; lead < block.length; lead++) {
        sum(leads[lead], at, length, block[lead]);
      }
      at += length;
      samplesInBlock += (samplesInCurrentSum + length) / downsamplingFactor;
      samplesInCurrentSum = (samplesInCurrentSum + length) % downsamplingFactor;
      if (samplesInBlock == block[0].length) {
        endBlock();
      }
    }
  }

  /// Downsamples `length` input samples of one lead into `sums`, continuing any incomplete sum. The
  /// caller advances the position in the block, once it has done this for every lead.
  private void sum(double[] samples, int from, int length, double[] sums) {
    int index = samplesInBlock;
    int phase = samplesInCurrentSum;
    for (int i = from; i < from + length; i++) {
      sums[index] = phase == 0 ? samples[i] : sums[index] + samples[i];
      if (++phase == downsamplingFactor) {
        phase = 0;
        index++;
      }
    }
  }

  /// Ends the run. The next run begins at `nextSample`.
  void endRun(long nextSample) {
    if (samplesInBlock * downsamplingFactor >= SHORTEST_RUN_SECONDS * hertz) {
      detect(Double.POSITIVE_INFINITY);
    }
    start = nextSample;
    samplesInBlock = 0;
    samplesInCurrentSum = 0;
    reportedUntilSeconds = 0;
  }

  /// Reports the beats of a full block, except for those in its last margin. The last two margins
  /// then become the start of the next block. For example, the first block covers 0 to 300 seconds
  /// and reports up to second 285. The next one starts at second 270 and reports from second 285.
  private void endBlock() {
    detect((start + (long) (samplesInBlock - marginSamples) * downsamplingFactor) / hertz);
    int dropped = samplesInBlock - 2 * marginSamples;
    for (double[] lead : block) {
      System.arraycopy(lead, dropped, lead, 0, 2 * marginSamples);
    }
    start += (long) dropped * downsamplingFactor;
    samplesInBlock -= dropped;
  }

  /// Finds the block's beats, and passes those before `untilSeconds` to the listener in time order.
  /// Periods in which the signal resembles a sine wave and has no separate beats are reported as
  /// gaps, in the same time order.
  private void detect(double untilSeconds) {
    List<Lead> leads = new ArrayList<>();
    for (double[] samples : block) {
      leads.add(
          new Lead(
              new LeadSamples(Arrays.copyOf(samples, samplesInBlock), hertz / downsamplingFactor),
              asystoleFilters.get(leads.size())));
    }
    // A downsampled sample lies at the midpoint of the input samples that it combines.
    double startSeconds = (start + (downsamplingFactor - 1) / 2.0) / hertz;
    Deque<Oscillations.Span> spans = new ArrayDeque<>(Oscillations.find(leads, startSeconds));
    for (Qrs beat :
        Morphology.measure(leads, LeadChoice.beats(leads), startSeconds, lastNormalTemplates)) {
      while (!spans.isEmpty() && spans.getFirst().fromSeconds() <= beat.seconds()) {
        reportOscillation(spans.removeFirst(), untilSeconds);
      }
      if (beat.seconds() >= reportedUntilSeconds && beat.seconds() < untilSeconds) {
        listener.beat(beat);
        // The wave after this beat was taken for its T wave, but may really be an early beat.
        if (leads
            .get(beat.lead())
            .waveFilter
            .precedesPossibleEarlyBeat(beat.seconds() - startSeconds)) {
          listener.possibleEarlyBeat();
        }
        // Skip a little past the beat, so that the next block doesn't report it a second time. The
        // skip is shorter than the refractory period, which is the minimum time between two beats.
        reportedUntilSeconds = beat.seconds() + BeatDetector.REFRACTORY_SECONDS * 0.75;
      }
    }
    spans.forEach(span -> reportOscillation(span, untilSeconds));
    // Let the next block report from slightly before `untilSeconds`. Otherwise a beat would be lost
    // if this block placed it just after that time, and the next block just before.
    reportedUntilSeconds =
        Math.max(reportedUntilSeconds, untilSeconds - BeatDetector.REFRACTORY_SECONDS);
  }

  private void reportOscillation(Oscillations.Span span, double untilSeconds) {
    double from = Math.max(span.fromSeconds(), reportedUntilSeconds);
    double to = Math.min(span.toSeconds(), untilSeconds);
    if (from < to) {
      listener.gap(from, to, QrsFinder.OSCILLATION);
      reportedUntilSeconds = to;
    }
  }
}
