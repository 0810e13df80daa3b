package dev.millrace.model.cluster;

import java.util.List;

/// The redundancy ledger, and what its figures and the disks call for.
public record LedgerReport(Redundancy redundancy, List<Problem> problems) {
  public LedgerReport {
    problems = List.copyOf(problems);
  }

  /// Whether every version is known to have all its copies, and nothing needs a person.
  public boolean healthy() {
    return redundancy.complete() && problems.stream().allMatch(Problem::reminder);
  }
}
