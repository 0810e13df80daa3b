package dev.millrace.balancer.schedule;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.task.ResultUpdate;
import dev.millrace.net.Catalog;
import dev.millrace.program.Combine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Finds the next part of a job's result that a reader can stream. Thread-safe.
public final class ResultFinder {
  /// The longest wait in one call. It is short, so that a gateway soon notices a silent balancer.
  private static final Duration WAIT = Duration.ofSeconds(1);

  /// The maximum number of task outputs returned by one call.
  private static final int MAX_PIECES = 64;

  private final LiveJobs jobs;
  private final Catalog catalog;

  public ResultFinder(LiveJobs jobs, Catalog catalog) {
    this.jobs = jobs;
    this.catalog = catalog;
  }

  /// Implements `Balancer.answer`. Returns the whole result if the job has ended. Otherwise waits
  /// briefly, and returns the outputs that are ready from task number `task` on.
  public ResultUpdate next(JobId id, int task) {
    Optional<LiveJob> found = jobs.find(id);
    if (found.isEmpty()) {
      return publishedResult(catalog.query(new CatalogQuery.GetJob(id)));
    }
    LiveJob live = found.get();
    // The number of the first task whose output to return. No task has the number `MAX_VALUE`, so
    // with that value `awaitRecorded` only waits for the job to end.
    int first =
        switch (live.call.combine()) {
          // A volunteer's piece may still be replaced until the job ends.
          case Combine.ConcatenateInOrder _ -> live.usesVolunteers() ? Integer.MAX_VALUE : task;
          case Combine.Aggregate _, Combine.Stages _ ->
              Integer.MAX_VALUE; // can't be streamed, so only wait for the end
          case Combine.Files _ -> throw resultIsFilesError(live.job);
        };
    List<Stored> pieces =
        jobs.awaitRecorded(live, first, MAX_PIECES, WAIT).stream()
            .map(result -> ResultAssembler.output(live.job, result.output(), /* etag= */ ""))
            .toList();
    return jobs.ended(live)
        .map(this::publishedResult)
        .orElseGet(() -> new ResultUpdate.Pieces(pieces));
  }

  private ResultUpdate publishedResult(Job job) {
    requireSuccess(job);
    if (job.files().isPresent()) {
      throw resultIsFilesError(job);
    }
    ObjectRef ref = new ObjectRef(job.spec().outputBucket(), job.spec().outputKey(), job.output());
    if (catalog.query(new CatalogQuery.GetVersion(ref)) instanceof StoredVersion version) {
      return new ResultUpdate.Whole(version.stored());
    }
    throw new IllegalStateException("bug: job " + job.id() + " published a delete marker");
  }

  /// Returns the error for a result that consists of files, and so can't be read as one stream.
  private static MillraceException resultIsFilesError(Job job) {
    return MillraceException.invalid(
        "result of job %s: it consists of files, not of one stream: read them from mr://%s/%s/ when the job has succeeded"
            .formatted(job.id(), job.spec().outputBucket(), job.spec().outputKey()));
  }

  /// @throws MillraceException JOB_FAILED with the job's own failure, CANCELLED, or UNAVAILABLE if
  ///   the job isn't running here
  private static void requireSuccess(Job job) {
    if (job.state() == JobState.SUCCEEDED) {
      return;
    }
    ErrorCode code =
        switch (job.state()) {
          case FAILED -> ErrorCode.JOB_FAILED;
          case CANCELLED -> ErrorCode.CANCELLED;
          case SUCCEEDED, ACCEPTED, RUNNING -> ErrorCode.UNAVAILABLE;
        };
    throw new MillraceException(
        code,
        job.failure()
            .orElseGet(
                () -> "job " + job.id() + ": it is not running on this node: try again later"));
  }
}
