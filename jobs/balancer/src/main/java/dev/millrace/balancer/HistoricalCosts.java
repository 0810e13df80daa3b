package dev.millrace.balancer;

import dev.millrace.balancer.admission.ProgramText;
import dev.millrace.balancer.schedule.OwnedProgram;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.Program;
import dev.millrace.model.Provenance;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.net.Catalog;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Looks up how long a program's tasks took under earlier balancers (job schedulers), using the
/// history of the program's last successful job. Each history is read at most once, when the
/// program is next used. Thread-safe.
final class HistoricalCosts {
  private static final int MAX_PROGRAMS = 1000;

  /// A program with a longer text is not remembered.
  private static final long MAX_PROGRAM_BYTES = ByteUnits.KIB;

  private final Catalog catalog;
  private final Map<OwnedProgram, JobId> lastJobs = new ConcurrentHashMap<>();

  HistoricalCosts(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Remembers a job from the catalog as its program's last job. Newer jobs must be added first.
  void add(Job job) {
    Program program = job.spec().program();
    boolean computed =
        job.state() == JobState.SUCCEEDED
            && job.provenance().flatMap(Provenance::reusedFrom).isEmpty();
    if (computed
        && lastJobs.size() < MAX_PROGRAMS
        && ProgramText.bytes(program) <= MAX_PROGRAM_BYTES) {
      lastJobs.putIfAbsent(OwnedProgram.of(job.spec()), job.id());
    }
  }

  /// Returns the finished first-stage task attempts of the program's last job, and forgets that
  /// job. Later calls for the same program return an empty list.
  List<TaskAttempt> takeLastAttempts(OwnedProgram program) {
    JobId job = lastJobs.remove(program);
    if (job == null) {
      return List.of();
    }
    try {
      return catalog.query(new CatalogQuery.GetHistory(job, 0)).attempts().stream()
          .filter(one -> one.task().stage() == 0 && one.outcome() == TaskAttempt.Outcome.FINISHED)
          .filter(one -> one.cause() != TaskAttempt.Cause.ADOPTED) // start time unknown
          .toList();
    } catch (MillraceException _) {
      return List.of(); // the new job measures the cost itself
    }
  }
}
