package dev.millrace.balancer.plan;

import dev.millrace.base.Check;

/// The preferred sizes for a job's *pieces*, which are the parts of its input that individual tasks
/// process. [PieceCutter] follows these sizes.
///
/// @param shortBytes the smallest piece that is worth a task of its own. Smaller pieces are used
///   only to give every task slot some work
/// @param leastBytes the minimum piece size, as long as each slot still gets several pieces
/// @param mostBytes the maximum piece size
/// @param firstBytes the size of the first piece, chosen so that output appears immediately
/// @param probe whether to begin with one small piece per slot, in two sizes, to measure the
///   startup and per-byte costs
public record PieceSizes(
    long shortBytes, long leastBytes, long mostBytes, long firstBytes, boolean probe) {
  private static final double MAX_SIMILAR_RATIO = 1.5;
  private static final int COARSER = 4;

  public PieceSizes {
    Check.that(
        shortBytes > 0 && leastBytes > 0 && firstBytes > 0 && mostBytes > 0,
        "pieces of %d, %d to %d, first %d",
        shortBytes,
        leastBytes,
        mostBytes,
        firstBytes);
  }

  /// Returns these sizes without a minimum, as if startup cost nothing.
  public PieceSizes withoutMinimum() {
    return new PieceSizes(shortBytes, 1, mostBytes, firstBytes, probe);
  }

  /// Returns sizes that give fewer pieces: the current maximum becomes the new minimum. A probe is
  /// returned unchanged, because its timings aren't known yet.
  public PieceSizes coarser() {
    return probe
        ? this
        : new PieceSizes(
            shortBytes, Math.max(leastBytes, mostBytes), COARSER * mostBytes, firstBytes, false);
  }

  /// Returns the sizes for the rest of a job that has begun.
  public PieceSizes afterFirst() {
    return new PieceSizes(shortBytes, leastBytes, mostBytes, mostBytes, false);
  }

  /// Whether the minimum and maximum sizes are both within a factor of 1.5 of those in `other`.
  public boolean isLike(PieceSizes other) {
    return alike(leastBytes, other.leastBytes) && alike(mostBytes, other.mostBytes);
  }

  private static boolean alike(long one, long other) {
    return Math.max(one, other) <= MAX_SIMILAR_RATIO * Math.min(one, other);
  }
}
