package dev.millrace.balancer.run;

import dev.millrace.base.ErrorMessage;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.TaskResult;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.task.JobHistory;
import java.util.List;

/// The next catalog operation that a running job needs. `JobRun` decides it, and the job's driver
/// thread carries it out.
public sealed interface CatalogAction {
  /// Nothing needs doing yet. Wait until the job changes or a timeout passes.
  record Await() implements CatalogAction {}

  /// Save the changes to the [AttemptLog] on their own, because no task results are due to be saved
  /// with them.
  record Note() implements CatalogAction {}

  /// Record these finished tasks.
  record Save(List<TaskResult> results) implements CatalogAction {}

  /// Decide whether another stage of tasks follows the one that has just completed.
  record Plan(int stage, List<TaskResult> results) implements CatalogAction {}

  /// Assemble the job's result and publish it.
  ///
  /// @param results the results of the last stage
  /// @param pieces the results of the first stage, which equal `results` in a single-stage job
  record Publish(Job job, List<TaskResult> results, List<TaskResult> pieces)
      implements CatalogAction {}

  /// End the job as FAILED or CANCELLED, without a result.
  ///
  /// @param keepTasks whether finished tasks are kept for a retry
  record End(JobState state, ErrorMessage error, List<TaskFailure> failures, boolean keepTasks)
      implements CatalogAction {
    public static End of(JobState state, ErrorMessage error) {
      return new End(state, error, List.of(), false);
    }

    public String failure() {
      return error.text();
    }

    public CatalogCommand.EndJob command(JobId id, JobHistory history) {
      return new CatalogCommand.EndJob(
          id, state, error.text(), failures, keepTasks, history, error.info());
    }
  }

  /// The job has ended.
  record Done() implements CatalogAction {}
}
