package dev.millrace.analysis.signal;

import dev.millrace.analysis.signal.WfdbHeader.Signal;
import dev.millrace.tables.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads the samples of one WFDB (PhysioNet waveform) signal file sequentially, and converts them
/// to physical units as `(sample - baseline) / gain`.
///
/// A file interleaves several signals in *frames*, each of which covers one sampling period. A
/// recording may consist of several files, so the caller supplies an output array for one frame of
/// the whole recording, and this class fills in the positions of its own signals.
///
/// A signal's *skew* is the number of frames by which its first sample is delayed in the file. Each
/// instance delivers only signals that have the same skew, and skips the others. A file with
/// several skews is read by several instances.
final class WfdbFile {
  private final Source source;
  private final Signal[] signals;
  private final int[] frameOffsets;
  private final SampleInput input;

  /// The stored value that marks a missing sample, which is delivered as NaN.
  private final int missingSampleCode;

  private final boolean storesDifferences;

  /// Each signal's previous sample, for the format that stores differences between samples.
  private final int[] previous;

  /// The sum of each signal's samples so far. WFDB's checksum is the low 16 bits of the total.
  private final int[] checksums;

  private final long storedFrames;
  private long framesLeft;

  /// A reusable buffer for the interleaved samples that `readColumns` reads.
  private int[] batch = new int[0];

  /// @param signals all signals in the file, in order
  /// @param frameOffsets for each of `signals`, its index in the caller's output frame, or -1 to
  ///   skip the signal
  WfdbFile(Source source, List<Signal> signals, int[] frameOffsets, int bufferBytes) {
    Signal first = signals.getFirst();
    this.source = source;
    this.signals = signals.toArray(Signal[]::new);
    this.frameOffsets = frameOffsets;
    this.input =
        first.format().isFlac()
            ? new FlacSamples(source, signals, bufferBytes)
            : new PackedSamples(new ByteInput(source, first.offset(), bufferBytes), first.format());
    this.missingSampleCode = first.format().missingSampleCode();
    this.storesDifferences = first.format() == WfdbFormat.DIFFERENCES;
    this.previous = signals.stream().mapToInt(Signal::initial).toArray();
    this.checksums = new int[frameOffsets.length];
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

  /// Prepares to read `frames` stored frames. If the signals have a skew, this method skips that
  /// many frames, because they precede the start of the recording.
  ///
  /// @param scratch a frame buffer that receives the skipped samples
  void begin(long frames, double[] scratch) {
    framesLeft = frames;
    // All signals that aren't skipped have the same skew, so take it from any of them.
    int skew = 0;
    for (int i = 0; i < frameOffsets.length; i++) {
      skew = frameOffsets[i] < 0 ? skew : signals[i].skew();
    }
    for (; skew > 0 && framesLeft > 0; skew--) {
      read(scratch);
    }
  }

  /// Puts the next samples into `frame`. A skewed signal runs out before the recording ends, and
  /// then yields NaN.
  void read(double[] frame) {
    boolean inFile = framesLeft-- > 0;
    for (int i = 0; i < signals.length; i++) {
      Signal signal = signals[i];
      for (int k = 0; k < signal.samplesPerFrame(); k++) {
        int sample = inFile ? input.next() : missingSampleCode;
        if (storesDifferences && inFile) {
          sample += previous[i];
          previous[i] = sample;
        }
        checksums[i] += inFile ? sample : 0;
        if (frameOffsets[i] >= 0) {
          frame[frameOffsets[i] + k] =
              sample == missingSampleCode
                  ? Double.NaN
                  : (sample - signal.baseline()) / signal.gain();
        }
      }
    }
  }

  /// Whether the faster [#readColumns] can read this file: it stores values instead of differences,
  /// and each signal has one sample per frame and no skew.
  boolean hasPlainFrames() {
    return !storesDifferences
        && Stream.of(signals)
            .allMatch(signal -> signal.samplesPerFrame() == 1 && signal.skew() == 0);
  }

  /// Puts the next `count` samples of signal `i` into `columns[frameOffsets[i]]`, for every signal.
  /// It requires [#hasPlainFrames].
  void readColumns(double[][] columns, int count) {
    int width = signals.length;
    batch = batch.length < count * width ? new int[count * width] : batch;
    input.read(batch, count * width);
    for (int i = 0; i < width; i++) {
      double[] column = columns[frameOffsets[i]];
      var baseline = signals[i].baseline();
      double gain = signals[i].gain();
      int sum = 0;
      for (int row = 0; row < count; row++) {
        int sample = batch[row * width + i];
        sum += sample;
        column[row] = sample == missingSampleCode ? Double.NaN : (sample - baseline) / gain;
      }
      checksums[i] += sum;
    }
  }

  /// Returns the names of the signals whose samples so far do not add up to the checksum in the
  /// header. Skipped signals, and those for which the header has no checksum, are never listed.
  List<String> signalsWithWrongChecksum() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < signals.length; i++) {
      if (frameOffsets[i] >= 0
          && (short) checksums[i] != (short) signals[i].checksum().orElse(checksums[i])) {
        names.add(signals[i].name());
      }
    }
    return names;
  }
}
