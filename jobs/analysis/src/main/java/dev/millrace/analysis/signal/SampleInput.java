package dev.millrace.analysis.signal;

/// Reads the samples of a WFDB signal file in stored order: frame by frame, and within each frame
/// signal by signal. A frame holds the samples of all signals for one sampling interval. Not
/// thread-safe.
interface SampleInput {
  /// How many samples the file has.
  long count();

  /// Whether the readable samples are followed by bytes that can't be decoded.
  default boolean damaged() {
    return false;
  }

  /// The next sample, which must exist.
  int next();

  /// Reads the next `count` samples.
  default void read(int[] samples, int count) {
    for (int i = 0; i < count; i++) {
      samples[i] = next();
    }
  }
}
