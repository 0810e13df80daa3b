package dev.millrace.analysis.signal;

import dev.millrace.analysis.report.RecordingClock;
import java.io.IOException;
import java.util.List;

/// Reads a WFDB or EDF recording as a sequence of frames. The header has already been parsed. A
/// *frame* holds the samples of all channels for a fixed period: one sampling interval in WFDB, or
/// one data record in EDF.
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

  /// Adds the recording's annotations to `table`.
  default void readAnnotations(AnnotationTable table) throws IOException {}

  /// Passes the frames to `frames` in time order, stopping early if [Frames#wantsMore] returns
  /// false. This method can be called more than once.
  void read(Frames frames) throws IOException;

  /// Receives the frames that a reader produces.
  interface Frames {
    /// Receives the next frame.
    ///
    /// @param seconds the start of the frame, relative to the start of the first frame
    /// @param values all samples of the first channel, then those of the second, and so on, with
    ///   NaN for a missing sample. The array is reused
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

    /// Reports `count` frames that are missing or unusable. `place` describes their location in the
    /// file.
    void reject(long count, String reason, String place) throws IOException;
  }
}
