package dev.millrace.model.cluster;

import java.util.List;

/// A store's redundancy report: the counts of file versions that are lost or short of copies (the
/// ledger), with the problems that these counts and the state of the disks reveal.
public record LedgerReport(Redundancy redundancy, List<Problem> problems) {
  public LedgerReport {
    problems = List.copyOf(problems);
  }

  /// Whether every version is known to have all its copies, and no problem needs an operator's
  /// attention.
  public boolean healthy() {
    return redundancy.complete() && problems.stream().allMatch(Problem::reminder);
  }
}
