package dev.millrace.analysis.signal;

import dev.millrace.analysis.report.RecordingClock;
import java.io.IOException;
import java.util.List;

/// A recording whose header has been read. A frame has the samples of all channels for a fixed
/// time: one sampling interval in WFDB, one data record in EDF.
interface SignalReader {
  int MAX_CHANNELS = 512;
  int MAX_FRAME_SAMPLES = 1 << 21;

  /// The longest recording, about 30 years.
  double MAX_SECONDS = 1e9;

  /// There is at least one channel, unless the recording has only annotations.
  List<Channel> channels();

  double framesPerSecond();

  /// The clock's second 0 is the start of the first frame.
  RecordingClock clock();

  /// Passes on the notes that the recording has.
  default void readAnnotations(AnnotationTable table) throws IOException {}

  /// Passes on all frames in the order of time. It can be called several times.
  void read(Frames frames) throws IOException;

  /// Receives the frames that a reader produces.
  interface Frames {
    /// Takes the next frame.
    ///
    /// @param seconds the start of the frame, after that of the first one
    /// @param values channel after channel, with NaN for a missing sample; the array is reused
    void frame(double seconds, double[] values) throws IOException;

    /// Takes `count` evenly spaced frames in which each channel has one sample.
    ///
    /// @param columns the samples of each channel; the arrays are reused
    default void frames(double[] seconds, double[][] columns, int count) throws IOException {
      double[] values = new double[columns.length];
      for (int row = 0; row < count; row++) {
        for (int i = 0; i < values.length; i++) {
          values[i] = columns[i][row];
        }
        frame(seconds[row], values);
      }
    }

    /// Whether the reader should go on.
    default boolean wantsMore() {
      return true;
    }

    /// Notes frames that the recording should have, but that can't be used.
    void reject(long count, String reason, String place) throws IOException;
  }
}
