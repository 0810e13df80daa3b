package dev.millrace.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.ApiNames;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobProgress;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Priority;
import dev.millrace.model.Step;
import dev.millrace.model.StepResult;
import dev.millrace.model.TaskLimits;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskLog;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs the steps of workflows. A step is one command that runs in a container, with stored files
/// bind-mounted into it. It is a job, so [Jobs] can also show and cancel it. Thread-safe.
///
/// ```java
/// var steps = new Steps(millrace.jobs(), millrace.files());
/// Step step =
///     Step.of(List.of("samtools", "index", "/data/a.bam"))
///         .withBinds(
///             List.of(
///                 new Step.Bind("/data", new BucketName("lab"), "bam/", /* writable= */ true)));
/// JobId id = steps.submit(step, image, Step.DEFAULT_LIMITS).job().id();
/// JobInfo ended = steps.follow(id, System.out, System.err, /* liveOut= */ false);
/// ```
public final class Steps {
  private static final long MIN_POLL_MILLIS = 500;
  private static final long MAX_POLL_MILLIS = 4000;

  private final Jobs jobs;
  private final Files files;

  public Steps(Jobs jobs, Files files) {
    this.jobs = jobs;
    this.files = files;
  }

  /// Starts a step, without waiting for it. Fails as [Jobs#submit] does.
  ///
  /// @param image the stored file of a container image
  /// @param limits usually from [Step#limits]
  public JobProgress submit(Step step, ObjectRef image, TaskLimits limits) {
    return submit(step, image, limits, List.of());
  }

  /// Starts a step, with hints for choosing its machine.
  ///
  /// @param likelyInputs bound files that the step will probably read. Name those that the server
  ///   can't find on the command line, such as the targets of symbolic links
  public JobProgress submit(
      Step step, ObjectRef image, TaskLimits limits, List<ObjectRef> likelyInputs) {
    return submit(step, Optional.of(image), limits, likelyInputs);
  }

  /// Starts a step that may have no image, in which case it sees the worker's system programs. That
  /// needs release 0.8, as do [Step#environments].
  public JobProgress submit(
      Step step, Optional<ObjectRef> image, TaskLimits limits, List<ObjectRef> likelyInputs) {
    // `APART` means that the job neither reuses an earlier result nor offers its own for reuse.
    return jobs.submit(
        new Jobs.JobRequest(
            step.program(image),
            likelyInputs,
            /* labels= */ List.of(),
            /* outputBucket= */ Optional.empty(),
            /* outputKey= */ Optional.empty(),
            new JobOptions(limits, /* unsandboxed= */ false, Priority.NORMAL),
            Jobs.JobRequest.Reuse.APART,
            /* prefixes= */ List.of()));
  }

  /// Waits until a step has ended. The step's changes to files are visible on return.
  ///
  /// Waiting also keeps the step alive: if it has a lease ([Step#leaseSeconds]), the server cancels
  /// it once no client has waited for it for that long.
  public JobInfo await(JobId id) {
    JobInfo job;
    do {
      job = await(id, ApiNames.POLL_MILLIS);
    } while (!job.state().ended());
    return job;
  }

  /// Waits until the job has ended or `millis` have passed. `Jobs.await` would also return when the
  /// job's progress revision exceeds its second argument, which `Long.MAX_VALUE` prevents.
  private JobInfo await(JobId id, long millis) {
    return jobs.await(id, Long.MAX_VALUE, Duration.ofMillis(millis)).job();
  }

  /// Waits like [#await(JobId)], and copies the step's output streams. They are complete if the job
  /// has a [JobInfo#stepResult].
  ///
  /// Standard error is copied while the step runs. If its worker is lost, the output of the next
  /// attempt follows, from its beginning.
  ///
  /// @param liveOut whether standard output is also copied while the step runs. Otherwise it is
  ///   copied at the end, and contains only the output of the attempt that finished
  public JobInfo follow(JobId id, OutputStream out, OutputStream err, boolean liveOut) {
    var stdout = new StreamCopy(id, /* stdout= */ true, out);
    var stderr = new StreamCopy(id, /* stdout= */ false, err);
    long pollMillis = MIN_POLL_MILLIS;
    JobInfo job = await(id, pollMillis);
    while (!job.state().ended()) {
      boolean newErr = stderr.poll();
      boolean newOut = liveOut && stdout.poll();
      pollMillis = newErr || newOut ? MIN_POLL_MILLIS : Math.min(2 * pollMillis, MAX_POLL_MILLIS);
      job = await(id, pollMillis);
    }
    job.stepResult()
        .ifPresent(result -> {
          stdout.finish(StepResult.stdout(id), result.stdoutBytes());
          stderr.finish(StepResult.stderr(id), result.stderrBytes());
        });
    return job;
  }

  /// The steps of one workflow run, newest first.
  public Stream<JobProgress> ofRun(String run) {
    return jobs.stream(JobFilter.ALL.withRun(run));
  }

  /// Copies one output stream: from the worker while the step runs, then from the stored file.
  private final class StreamCopy {
    private final JobId job;
    private final boolean stdout;
    private final OutputStream sink;

    /// The attempt (one execution of the step) whose output is being copied.
    private Optional<AttemptId> attempt = Optional.empty();

    /// How many bytes of that attempt's output have been copied.
    private long position;

    /// Whether the worker has already dropped the next bytes, so that only the file will have them.
    private boolean missedLiveOutput;

    StreamCopy(JobId job, boolean stdout, OutputStream sink) {
      this.job = job;
      this.stdout = stdout;
      this.sink = sink;
    }

    /// Copies what is new, and returns whether there was anything.
    boolean poll() {
      if (missedLiveOutput) {
        return false;
      }
      Map<AttemptId, Long> offsets = attempt.map(id -> Map.of(id, position)).orElse(Map.of());
      List<RunningTask> running =
          jobs.running(job, new LogRequest(TaskLog.MAX_BYTES, offsets, stdout));
      if (running.isEmpty()) {
        return false;
      }
      RunningTask task = running.getLast();
      restartIfNewAttempt(task.id());
      // `log` holds the output from `log.offset()` to `log.end()`. If it starts after `position`,
      // the bytes in between are no longer available from the worker.
      TaskLog log = task.log();
      missedLiveOutput = log.offset() > position;
      if (missedLiveOutput || log.end() <= position) {
        return false;
      }
      try {
        sink.write(
            log.bytes().toArray(), (int) (position - log.offset()), (int) (log.end() - position));
        sink.flush();
      } catch (IOException e) {
        throw new MillraceException(
            ErrorCode.IO_ERROR,
            "job %s: its output can't be written (%s): check the destination"
                .formatted(job, e.getMessage()),
            e);
      }
      position = log.end();
      return true;
    }

    /// Restarts the copy from the beginning if `current` is a different attempt from the one copied
    /// so far.
    private void restartIfNewAttempt(AttemptId current) {
      if (!attempt.equals(Optional.of(current))) {
        attempt = Optional.of(current);
        position = 0;
      }
    }

    /// Copies the rest of the output from its stored file, after the step has ended.
    void finish(ObjectRef file, long sizeBytes) {
      // The file holds the output of the last attempt that finished. If the bytes copied so far
      // came from another attempt, start again from the beginning.
      if (position > 0) {
        JobHistory.whole(from -> jobs.pieces(job, from)).attempts().stream()
            .filter(one -> one.outcome() == TaskAttempt.Outcome.FINISHED)
            .reduce((_, last) -> last)
            .ifPresent(last -> restartIfNewAttempt(last.id()));
      }
      if (position < sizeBytes) {
        files.get(file, position == 0 ? ByteRange.whole() : new ByteRange.From(position), sink);
      }
    }
  }
}
