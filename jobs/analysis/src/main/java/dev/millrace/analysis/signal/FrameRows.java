package dev.millrace.analysis.signal;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Converts a recording's frames into table rows. A *frame* holds the samples of all channels for a
/// fixed period, and the channels may have different sampling rates. There is one row for each time
/// at which at least one channel has a sample.
final class FrameRows {
  /// Marks a channel that has no sample at a row's time. This is different from a missing value,
  /// which is NaN.
  static final double NOT_DUE = Double.POSITIVE_INFINITY;

  interface Target {
    /// Takes the next row.
    ///
    /// @param values one for each channel: a number, NaN or [#NOT_DUE]; the array is reused
    void row(double seconds, double[] values) throws IOException;
  }

  private final int[] counts;
  private final int[] starts;
  private final double frameSeconds;

  /// The times of the rows, as fractions of a frame. Equal fractions always yield the same
  /// `double`.
  private final double[] shares;

  private final int[] taken;
  private final double[] row;

  FrameRows(List<Channel> channels, double framesPerSecond) {
    this.counts = channels.stream().mapToInt(Channel::samplesPerFrame).toArray();
    this.starts = new int[counts.length];
    for (int i = 1; i < counts.length; i++) {
      starts[i] = starts[i - 1] + counts[i - 1];
    }
    this.frameSeconds = 1 / framesPerSecond;
    double[] all =
        IntStream.of(counts)
            .distinct()
            .boxed()
            .flatMapToDouble(
                count -> IntStream.range(0, count).mapToDouble(i -> (double) i / count))
            .sorted()
            .toArray();
    this.shares =
        IntStream.range(0, all.length)
            .filter(i -> i == 0 || all[i] > all[i - 1])
            .mapToDouble(i -> all[i])
            .toArray();
    this.taken = new int[counts.length];
    this.row = new double[counts.length];
  }

  int rowsPerFrame() {
    return shares.length;
  }

  /// Returns the number of decimal places needed to keep the rows' times distinct.
  int timeDecimals() {
    double least = 1 - shares[shares.length - 1];
    for (int i = 1; i < shares.length; i++) {
      least = Math.min(least, shares[i] - shares[i - 1]);
    }
    return Math.max(3, NumberRows.decimals(least * frameSeconds));
  }

  void split(double seconds, double[] frame, Target target) throws IOException {
    if (shares.length == 1) {
      target.row(seconds, frame);
      return;
    }
    Arrays.fill(taken, 0);
    for (double share : shares) {
      for (int i = 0; i < counts.length; i++) {
        boolean due = counts[i] == shares.length || (double) taken[i] / counts[i] == share;
        row[i] = due ? frame[starts[i] + taken[i]++] : NOT_DUE;
      }
      target.row(seconds + share * frameSeconds, row);
    }
  }
}
