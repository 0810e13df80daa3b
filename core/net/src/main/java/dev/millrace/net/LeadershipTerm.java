package dev.millrace.net;

/// One period during which this master is the leader. Background tasks that must run on only one
/// node run within a term, and are fenced by it. Thread-safe.
public interface LeadershipTerm {
  /// A counter that increases when the catalog is restored, or recovered from a single master.
  long lineage();

  /// The Raft term. It grows within a lineage.
  long number();

  /// The catalog, for this term only. Its calls are never passed on to another master: they fail
  /// with NOT_LEADER when the term is over. Closing it does nothing.
  Catalog catalog();

  /// Blocks until a quorum has confirmed, after the start of this call, that the term is still
  /// current.
  ///
  /// @throws dev.millrace.base.MillraceException NOT_LEADER, UNAVAILABLE
  void confirm();

  /// The index of the last log entry that was applied here. It tells whether anything changed.
  long appliedIndex();

  /// The latest time of all log entries that were applied here. It never goes back, whatever the
  /// clocks do.
  long appliedMillis();
}
