package dev.millrace.analysis.qrs;

import java.util.Arrays;

/// Finds the heartbeats (QRS complexes) in a stream of ECG samples, and reports them to a
/// `Listener`. It splits the samples into continuous runs, which end where all leads are missing or
/// flat, and passes each run to `Blocks` for beat detection. A *lead* is one channel of the ECG.
/// Not thread-safe.
public final class QrsFinder {
  /// The gap reason for a stretch in which the leads show only a fast, regular oscillation.
  public static final String OSCILLATION = "oscillation";

  /// Missing samples that last no longer than this don't count as a gap, because recorders mark
  /// clipped peaks as missing.
  static final double BRIDGED_SECONDS = 0.04;

  /// A value that stays the same for this long is a flat line.
  static final double FLAT_SECONDS = 2;

  /// Receives beats and gaps in time order. They are delivered with a delay of up to five minutes
  /// of signal.
  public interface Listener {
    void beat(Qrs beat);

    /// Notes that a wave after the last beat was taken for its T wave, but may be an early beat.
    default void possibleEarlyBeat() {}

    /// Notes a stretch in which no beats can be found.
    ///
    /// @param reason `missing`, `flat` or [#OSCILLATION]
    void gap(double fromSeconds, double toSeconds, String reason);
  }

  private final double hertz;
  private final Listener listener;
  private final Blocks blocks;

  /// The index of the first sample in `held`, counted from the start of the recording.
  private long position;

  /// The latest value of each lead, which has occurred `heldCount` times in a row. Repeated samples
  /// are held back until it is known whether they form a flat line or a gap.
  private final double[] held;

  private long heldCount;

  public QrsFinder(int leads, double hertz, Listener listener) {
    this.hertz = hertz;
    this.listener = listener;
    this.blocks = new Blocks(leads, hertz, listener);
    this.held = new double[leads];
    Arrays.fill(held, Double.NaN);
  }

  /// Adds the next sample of each lead. NaN is a missing sample, and so is a value beyond the range
  /// of `float`.
  public void add(double[] values) {
    for (int lead = 0; lead < held.length; lead++) {
      hold(lead, Math.abs(values[lead]) <= Float.MAX_VALUE ? values[lead] : Double.NaN);
    }
    heldCount++;
  }

  /// Adds `count` samples of each lead. None may be missing or beyond the range of `float`.
  public void addAll(double[][] leads, int count) {
    // Only samples that go through `add` are checked for flat lines, but passing them on in bulk is
    // faster. So split the samples into parts of `FLAT_SECONDS`. A flat line is too long to lie
    // strictly inside a part, so only the equal samples at a part's start and end need `add`. In
    // the part `5 5 7 8 9 9`, those are `5 5` and `9 9`, and `7 8` (from `first` to `last`) is
    // passed on in bulk. Checking lead 0 is enough, because a gap requires all leads to be flat.
    int part = (int) (FLAT_SECONDS * hertz);
    for (int from = 0; from < count; from += part) {
      int to = Math.min(count, from + part);
      int first = from;
      while (first < to && leads[0][first] == leads[0][from]) {
        add(leads, first++);
      }
      int last = to;
      while (last > first && leads[0][last - 1] == leads[0][to - 1]) {
        last--;
      }
      if (first < last) {
        flushHeldSamples();
        blocks.addAll(leads, first, last);
        position += last - first;
      }
      while (last < to) {
        add(leads, last++);
      }
    }
  }

  private void add(double[][] leads, int row) {
    for (int lead = 0; lead < held.length; lead++) {
      hold(lead, leads[lead][row]);
    }
    heldCount++;
  }

  /// Adds `count` missing samples to all leads, in constant time.
  public void skip(long count) {
    for (int lead = 0; count > 0 && lead < held.length; lead++) {
      hold(lead, Double.NaN);
    }
    heldCount += count;
  }

  /// Passes the last beats on, and returns the length of the ECG in seconds.
  public double finish() {
    flushHeldSamples();
    blocks.endRun(position);
    return position / hertz;
  }

  /// Sets a lead's held value. If it differs from the previous one, the repetition has ended, and
  /// the held samples are flushed first. Comparing the bits makes NaN equal to NaN.
  private void hold(int lead, double value) {
    if (Double.doubleToRawLongBits(value) != Double.doubleToRawLongBits(held[lead])) {
      flushHeldSamples();
      held[lead] = value;
    }
  }

  /// Reports the held samples as a gap if they were missing or flat for long enough. Otherwise,
  /// passes them on as ordinary samples.
  private void flushHeldSamples() {
    long end = position + heldCount;
    boolean missing =
        heldCount > BRIDGED_SECONDS * hertz && Arrays.stream(held).allMatch(Double::isNaN);
    if (missing || heldCount >= FLAT_SECONDS * hertz) {
      blocks.endRun(end);
      listener.gap(position / hertz, end / hertz, missing ? "missing" : "flat");
    } else {
      for (int i = 0; i < heldCount; i++) {
        blocks.add(held);
      }
    }
    position = end;
    heldCount = 0;
  }
}
