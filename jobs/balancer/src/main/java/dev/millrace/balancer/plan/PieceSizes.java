package dev.millrace.balancer.plan;

import dev.millrace.base.Check;

/// How large the pieces of a job should be.
///
/// @param shortBytes what is not worth a second piece, unless there is another slot for it
/// @param leastBytes of a piece, as far as there are still some pieces for each slot
/// @param mostBytes of any piece
/// @param firstBytes of the first piece, so that there is something to see at once
/// @param probe whether there are as many small pieces at first as slots, of two sizes, to learn
///   what a start and a byte cost
public record PieceSizes(
    long shortBytes, long leastBytes, long mostBytes, long firstBytes, boolean probe) {
  private static final double ALIKE = 1.5;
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

  /// Returns these sizes without a least size, as if starts cost nothing.
  public PieceSizes anyLeast() {
    return new PieceSizes(shortBytes, 1, mostBytes, firstBytes, probe);
  }

  /// Returns sizes for fewer pieces, of which the smallest are like the largest of these. A probe
  /// stays as it is, because nothing is known of its times.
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

  /// Whether pieces cut by these sizes are about as large as by the others.
  public boolean isLike(PieceSizes other) {
    return alike(leastBytes, other.leastBytes) && alike(mostBytes, other.mostBytes);
  }

  private static boolean alike(long one, long other) {
    return Math.max(one, other) <= ALIKE * Math.min(one, other);
  }
}
