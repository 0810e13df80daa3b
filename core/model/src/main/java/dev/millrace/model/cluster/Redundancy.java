package dev.millrace.model.cluster;

/// The redundancy ledger, which counts file versions by how many verified copies they have.
///
/// @param lost versions with a chunk that has no copy
/// @param atRisk versions that would be lost if one more failure domain (machine, rack or zone)
///   failed, although their storage policy should tolerate that
/// @param belowTarget versions with fewer copies than their policy requires
/// @param counting true until every node that is not lost has been counted. An incomplete count is
///   not considered healthy
/// @param countedMillis when the count finished, in milliseconds since 1970, or 0 before the first
///   count
public record Redundancy(
    long versions,
    long lost,
    long atRisk,
    long belowTarget,
    boolean counting,
    long countedMillis,
    Repairing repairing) {
  /// The remaining work for repairs and drains.
  ///
  /// @param active the number of volumes being copied now
  /// @param volumes the number of volumes that need copying, including the active ones
  public record Repairing(int active, int volumes, long bytes, long etaMillis) {}

  /// Whether every version is known to have all its copies.
  public boolean complete() {
    return !counting && lost == 0 && atRisk == 0 && belowTarget == 0;
  }
}
