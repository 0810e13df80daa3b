package dev.millrace.analysis.signal;

/// The samples of a WFDB signal file: frame after frame, and in a frame signal after signal. Not
/// thread-safe.
interface SampleInput {
  /// How many samples the file has.
  long count();

  /// Whether bytes that cannot be decoded follow those samples.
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
