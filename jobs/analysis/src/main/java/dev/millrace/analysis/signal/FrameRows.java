package dev.millrace.analysis.signal;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Converts a recording's frames into table rows. A *frame* holds the samples of all channels for a
/// fixed period, and the channels may have different sampling rates. There is one row for each time
/// at which at least one channel has a sample.
///
/// For example, channels with 2 and 3 samples per frame give rows at 0, 1/3, 1/2 and 2/3 of the
/// frame. Only the first of those rows has a sample of both channels.
final class FrameRows {
  /// Marks a channel that has no sample at a row's time. This is different from a missing value,
  /// which is NaN.
  static final double NO_SAMPLE = Double.POSITIVE_INFINITY;

  interface Target {
    /// Takes the next row.
    ///
    /// @param values one for each channel: a number, NaN or [#NO_SAMPLE]; the array is reused
    void row(double seconds, double[] values) throws IOException;
  }

  private final int[] samplesPerFrame;

  /// The index of each channel's first sample in a frame, which stores one channel after another.
  private final int[] starts;

  private final double frameSeconds;

  /// The times of the rows, as fractions of a frame. Equal fractions always yield the same
  /// `double`.
  private final double[] rowOffsets;

  private final int[] samplesUsed;
  private final double[] row;

  FrameRows(List<Channel> channels, double framesPerSecond) {
    this.samplesPerFrame = channels.stream().mapToInt(Channel::samplesPerFrame).toArray();
    this.starts = new int[samplesPerFrame.length];
    for (int i = 1; i < samplesPerFrame.length; i++) {
      starts[i] = starts[i - 1] + samplesPerFrame[i - 1];
    }
    this.frameSeconds = 1 / framesPerSecond;
    double[] all =
        IntStream.of(samplesPerFrame)
            .distinct()
            .boxed()
            .flatMapToDouble(
                count -> IntStream.range(0, count).mapToDouble(i -> (double) i / count))
            .sorted()
            .toArray();
    this.rowOffsets =
        IntStream.range(0, all.length)
            .filter(i -> i == 0 || all[i] > all[i - 1])
            .mapToDouble(i -> all[i])
            .toArray();
    this.samplesUsed = new int[samplesPerFrame.length];
    this.row = new double[samplesPerFrame.length];
  }

  int rowsPerFrame() {
    return rowOffsets.length;
  }

  /// Returns the number of decimal places needed to keep the rows' times distinct.
  int timeDecimals() {
    double smallestInterval = 1 - rowOffsets[rowOffsets.length - 1];
    for (int i = 1; i < rowOffsets.length; i++) {
      smallestInterval = Math.min(smallestInterval, rowOffsets[i] - rowOffsets[i - 1]);
    }
    return Math.max(3, NumberRows.decimalsForResolution(smallestInterval * frameSeconds));
  }

  void split(double seconds, double[] frame, Target target) throws IOException {
    if (rowOffsets.length == 1) {
      target.row(seconds, frame);
      return;
    }
    Arrays.fill(samplesUsed, 0);
    for (double rowOffset : rowOffsets) {
      for (int i = 0; i < samplesPerFrame.length; i++) {
        // A channel is due if it has a sample in every row, or if its next sample is at this time.
        boolean due =
            samplesPerFrame[i] == rowOffsets.length
                || (double) samplesUsed[i] / samplesPerFrame[i] == rowOffset;
        row[i] = due ? frame[starts[i] + samplesUsed[i]++] : NO_SAMPLE;
      }
      target.row(seconds + rowOffset * frameSeconds, row);
    }
  }
}
