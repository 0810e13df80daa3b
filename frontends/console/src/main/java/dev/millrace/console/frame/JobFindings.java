package dev.millrace.console.frame;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AttentionOperations;
import dev.millrace.client.operation.AttentionOperations.Finding;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobState;
import java.util.Optional;

/// Looks up the `Finding` of an analysis job: a record of where the analysis is stored, its state,
/// and whether it still needs attention. It exists even if the analysis found nothing abnormal.
public final class JobFindings {
  private JobFindings() {}

  /// Returns the finding of an analysis job, or empty if the analysis was deleted or rerun, or the
  /// user may not read it.
  public static Optional<Finding> of(Millrace millrace, JobId job) {
    return Failures.emptyOn(
        ErrorCode.NO_SUCH_RECORD,
        () -> millrace.call(AttentionOperations.GET_FINDING, new AttentionOperations.OfJob(job)));
  }

  /// Returns the finding of any kind of job. The store is queried only for analysis jobs that have
  /// succeeded.
  public static Optional<Finding> of(Millrace millrace, JobInfo job) {
    return job.state() == JobState.SUCCEEDED && job.spec().program().isAnalysis()
        ? of(millrace, job.id())
        : Optional.empty();
  }
}
