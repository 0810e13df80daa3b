package dev.millrace.balancer.admission;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.model.BackgroundProcesses;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobState;
import dev.millrace.model.Program;
import dev.millrace.model.TaskResult;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.program.RunNotes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether an earlier job's result may be reused for a new run of the same program over the
/// same inputs. It may not if the job ran in a different kind of sandbox, or if its output may have
/// been cut short. These checks are skipped for queries, and for programs that start no processes.
/// Thread-safe. See decision 213.
public record ReuseCheck(Catalog catalog) {
  /// The note that marks a published job in which background processes were stopped. It is stored
  /// with the job and compared later, so its text must never change.
  private static final String NOT_REUSABLE =
      "this result will not be reused, because a background process was stopped";

  /// Returns the note to publish with a job if any of the given tasks makes its result unfit for
  /// reuse.
  public static Optional<String> notReusableNote(Stream<TaskResult> tasks) {
    return tasks
        .flatMap(task -> task.counters().keySet().stream())
        .filter(counter -> counter.startsWith(RunNotes.STOPPED))
        .findAny()
        .map(_ -> NOT_REUSABLE);
  }

  /// Whether a new job with this program and these options may use the earlier job's outputs.
  public boolean allows(JobId earlier, Program program, JobOptions options) {
    if (!program.startsProcesses() || program.isQuery()) {
      return true;
    }
    // If the earlier job itself reused a result, check the job that actually computed it.
    return job(earlier)
        .flatMap(
            job -> job.reusedFrom().isPresent() ? job(job.reusedFrom().get()) : Optional.of(job))
        .filter(job ->
            job.spec().options().requiredSandbox().sharesResultsWith(options.requiredSandbox()))
        .filter(this::isComplete)
        .isPresent();
  }

  /// Whether a job's output is known to be complete. It may not be if a task left a background
  /// process running, because that process was stopped and may still have been writing.
  private boolean isComplete(Job job) {
    // Without a recorded sandbox, a worker of release 0.5 or earlier may have run the job. Its
    // result is reused only if the command can't have started a background process.
    if (job.spec().options().sandbox().isEmpty()
        && job.spec().program() instanceof Program.Executable command) {
      return BackgroundProcesses.ruledOut(command);
    }
    if (job.state() == JobState.SUCCEEDED) {
      return job.provenance().filter(from -> from.notes().contains(NOT_REUSABLE)).isEmpty();
    }
    // A failed job with --each has already stored the outputs that it finished. Such a job has no
    // notes to check, but its task results stay in the catalog until it is cancelled, so check
    // those.
    List<TaskResult> tasks = CatalogQuery.GetTasks.all(catalog::query, job.id()).toList();
    return !tasks.isEmpty() && notReusableNote(tasks.stream()).isEmpty();
  }

  private Optional<Job> job(JobId id) {
    return Failures.emptyOn(
        ErrorCode.NO_SUCH_JOB, () -> catalog.query(new CatalogQuery.GetJob(id)));
  }
}
