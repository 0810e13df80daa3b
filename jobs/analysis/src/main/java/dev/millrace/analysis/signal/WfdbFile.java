package dev.millrace.analysis.signal;

import dev.millrace.analysis.signal.WfdbHeader.Signal;
import dev.millrace.tables.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads the samples of one WFDB signal file sequentially, and converts them to physical units. A
/// file interleaves several signals in frames, each of which covers one sampling period. A signal
/// with a skew starts that many frames into the file, so each instance reads only the signals that
/// have the same skew.
final class WfdbFile {
  private final Source source;
  private final Signal[] signals;
  private final int[] places;
  private final SampleInput input;
  private final int invalid;
  private final boolean differences;
  private final int[] previous;
  private final int[] sums;
  private final long storedFrames;
  private long framesLeft;
  private int[] batch = new int[0];

  /// @param signals all signals in the file, in order
  /// @param places the offset of each signal in a frame of the recording, or -1 to skip the signal
  WfdbFile(Source source, List<Signal> signals, int[] places, int bufferBytes) {
    Signal first = signals.getFirst();
    this.source = source;
    this.signals = signals.toArray(Signal[]::new);
    this.places = places;
    this.input =
        first.format().isFlac()
            ? new FlacSamples(source, signals, bufferBytes)
            : new PackedSamples(new ByteInput(source, first.offset(), bufferBytes), first.format());
    this.invalid = first.format().invalid();
    this.differences = first.format() == WfdbFormat.DIFFERENCES;
    this.previous = signals.stream().mapToInt(Signal::initial).toArray();
    this.sums = new int[places.length];
    this.storedFrames = input.count() / signals.stream().mapToLong(Signal::samplesPerFrame).sum();
  }

  String name() {
    return source.name();
  }

  /// How many whole frames the file has.
  long storedFrames() {
    return storedFrames;
  }

  /// Whether the complete frames are followed by bytes that can't be decoded.
  boolean damaged() {
    return input.damaged();
  }

  /// Prepares to read `frames` frames, and skips those that precede the recording's first frame
  /// because of skew.
  void begin(long frames, double[] scratch) {
    framesLeft = frames;
    int skew = 0;
    for (int i = 0; i < places.length; i++) {
      skew = places[i] < 0 ? skew : signals[i].skew();
    }
    for (; skew > 0 && framesLeft > 0; skew--) {
      read(scratch);
    }
  }

  /// Puts the next samples into `frame`. A skewed signal runs out before the recording ends, and
  /// then yields NaN.
  void read(double[] frame) {
    boolean stored = framesLeft-- > 0;
    for (int i = 0; i < signals.length; i++) {
      Signal signal = signals[i];
      for (int k = 0; k < signal.samplesPerFrame(); k++) {
        int sample = stored ? input.next() : invalid;
        if (differences && stored) {
          sample += previous[i];
          previous[i] = sample;
        }
        sums[i] += stored ? sample : 0;
        if (places[i] >= 0) {
          frame[places[i] + k] =
              sample == invalid ? Double.NaN : (sample - signal.baseline()) / signal.gain();
        }
      }
    }
  }

  /// Whether [#readColumns] can read this file.
  boolean hasPlainFrames() {
    return !differences
        && Stream.of(signals)
            .allMatch(signal -> signal.samplesPerFrame() == 1 && signal.skew() == 0);
  }

  /// Puts the next `count` samples of each signal into its column.
  void readColumns(double[][] columns, int count) {
    int width = signals.length;
    batch = batch.length < count * width ? new int[count * width] : batch;
    input.read(batch, count * width);
    for (int i = 0; i < width; i++) {
      double[] column = columns[places[i]];
      var baseline = signals[i].baseline();
      double gain = signals[i].gain();
      int sum = 0;
      for (int row = 0; row < count; row++) {
        int sample = batch[row * width + i];
        sum += sample;
        column[row] = sample == invalid ? Double.NaN : (sample - baseline) / gain;
      }
      sums[i] += sum;
    }
  }

  /// The names of the signals whose samples so far do not add up to their checksum.
  List<String> wrongChecksums() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < signals.length; i++) {
      if (places[i] >= 0 && (short) sums[i] != (short) signals[i].checksum().orElse(sums[i])) {
        names.add(signals[i].name());
      }
    }
    return names;
  }
}
