package dev.millrace.balancer.plan;

import dev.millrace.base.Check;

/// The preferred sizes for a job's *pieces*, which are the parts of its input that individual tasks
/// process. [PieceCutter] follows these sizes.
///
/// @param minWorthwhileBytes the smallest piece that is worth a task of its own. Smaller pieces are
///   used only to give every task slot some work
/// @param minBytes the minimum piece size, as long as each slot still gets several pieces
/// @param maxBytes the maximum piece size
/// @param firstBytes the size of the first piece, chosen so that output appears immediately
/// @param probe whether to begin with one small piece per slot, in two sizes, to measure the
///   startup and per-byte costs
public record PieceSizes(
    long minWorthwhileBytes, long minBytes, long maxBytes, long firstBytes, boolean probe) {
  private static final double MAX_SIMILAR_RATIO = 1.5;
  private static final int COARSER = 4;

  public PieceSizes {
    Check.that(
        minWorthwhileBytes > 0 && minBytes > 0 && firstBytes > 0 && maxBytes > 0,
        "pieces of %d, %d to %d, first %d",
        minWorthwhileBytes,
        minBytes,
        maxBytes,
        firstBytes);
  }

  /// Returns these sizes without a minimum, as if startup cost nothing.
  public PieceSizes withoutMinimum() {
    return new PieceSizes(minWorthwhileBytes, 1, maxBytes, firstBytes, probe);
  }

  /// Returns sizes that give fewer pieces: the current maximum becomes the new minimum. A probe is
  /// returned unchanged, because its timings aren't known yet.
  public PieceSizes coarser() {
    return probe
        ? this
        : new PieceSizes(
            minWorthwhileBytes,
            Math.max(minBytes, maxBytes),
            COARSER * maxBytes,
            firstBytes,
            false);
  }

  /// Returns the sizes for the rest of a job that has begun.
  public PieceSizes afterFirstPieces() {
    return new PieceSizes(minWorthwhileBytes, minBytes, maxBytes, maxBytes, false);
  }

  /// Whether the minimum and maximum sizes are both within a factor of 1.5 of those in `other`.
  public boolean isSimilarTo(PieceSizes other) {
    return alike(minBytes, other.minBytes) && alike(maxBytes, other.maxBytes);
  }

  private static boolean alike(long one, long other) {
    return Math.max(one, other) <= MAX_SIMILAR_RATIO * Math.min(one, other);
  }
}
