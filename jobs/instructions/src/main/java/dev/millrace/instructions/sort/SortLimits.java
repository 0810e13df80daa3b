package dev.millrace.instructions.sort;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.base.Limits;

/// The size limits of the `sort` instruction, an external merge sort. It first sorts the input in
/// *blocks* that fit in memory, and writes each block as a *run* of sorted lines. It then merges
/// the runs in parallel: each task merges one *range* of keys, which it reads from every run.
///
/// A job's merge plan depends on all the limits except `longestLineBytes`. They must therefore be
/// the same on every node that runs the job's tasks, and each time the plan is computed.
///
/// @param longestLineBytes the maximum line length; longer lines are rejected
/// @param stepBytes the minimum size of a read from a sorted run
/// @param mergeBytes the maximum memory that a merging task needs
/// @param minRangeBytes the minimum size of the key range that one task merges
/// @param maxRangeBytes the maximum size of such a range, if the keys allow it
/// @param sampleBytes the distance between two sampled lines of a run
record SortLimits(
    int longestLineBytes,
    int stepBytes,
    int mergeBytes,
    long minRangeBytes,
    long maxRangeBytes,
    long sampleBytes) {
  /// The limits that a node uses. The maximum line length is the same as for other instructions,
  /// and a read covers two frames of stored data. Ranges are small enough to give each slot several
  /// tasks, and large enough that finding their boundaries in every run takes little time. With
  /// these limits, at least 128 runs of typical lines are merged at once.
  static final SortLimits DEFAULT =
      new SortLimits(
          (int) (8 * ByteUnits.MIB),
          (int) (256 * ByteUnits.KIB),
          (int) (33 * ByteUnits.MIB),
          4 * ByteUnits.MIB,
          64 * ByteUnits.MIB,
          512 * ByteUnits.KIB);

  /// The number of key ranges, and so of tasks, into which a merge is divided if the range size
  /// limits allow. On a few machines, this gives a few tasks to each slot (the capacity to run one
  /// task at a time).
  static final int PREFERRED_RANGES = 16;

  /// The minimum number of samples per sorted run. A short run is therefore sampled more densely
  /// than [#sampleBytes].
  static final int MIN_SAMPLES = 16;

  SortLimits {
    Check.that(
        2L * runBytes(longestLineBytes) + LineEnds.SPARE_BYTES <= mergeBytes,
        "two runs of the longest lines must fit: %d bytes for lines of %d",
        mergeBytes,
        longestLineBytes);
    Check.that(minRangeBytes <= maxRangeBytes, "ranges from %d bytes", minRangeBytes);
  }

  /// The minimum memory that a run needs during a merge: enough for a line, the previous line, and
  /// one read.
  int runBytes(int longestBytes) {
    return 2 * (longestBytes + 1) + stepBytes;
  }

  /// The minimum memory for sorting a block, if the task's share of the input has `inputBytes`. It
  /// must hold the longest possible line with its line break, two of the [Entries] that index a
  /// block's lines, and the padding after the last line.
  int minBlockBytes(long inputBytes) {
    int longest = (int) Math.min(longestLineBytes, inputBytes);
    return longest + 1 + 2 * Entries.BYTES + LineEnds.SPARE_BYTES;
  }

  /// Returns limits that allow smaller ranges, for ranges that a shell command reduces. A command
  /// may take a long time even on a small range.
  SortLimits forCommands() {
    long minBytes = Math.min(minRangeBytes, Limits.FRAME_BYTES);
    return new SortLimits(
        longestLineBytes, stepBytes, mergeBytes, minBytes, maxRangeBytes, sampleBytes);
  }

  /// Returns the size of each key range when `totalBytes` are merged.
  long rangeBytes(long totalBytes) {
    return Math.clamp(totalBytes / PREFERRED_RANGES, minRangeBytes, maxRangeBytes);
  }

  /// The distance between samples of a run.
  long sampleBytes(long runBytes) {
    return Math.clamp(runBytes / MIN_SAMPLES, 1, sampleBytes);
  }
}
