package dev.millrace.volumes;

import java.util.List;

/// What a scrub found.
///
/// @param bytes that were read
/// @param damaged each damaged chunk, repaired or not
public record ScrubReport(long chunks, long bytes, List<Damage> damaged, long repaired) {
  /// A report has at most this many chunks that were repaired, and as many that were not.
  public static final int MOST_NAMED = 10_000;

  public ScrubReport {
    damaged = List.copyOf(damaged);
  }
}
