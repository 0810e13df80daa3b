package dev.millrace.balancer.run;

import dev.millrace.balancer.admission.JobAdmission;
import dev.millrace.balancer.admission.RemoteProgramCall;
import dev.millrace.base.ErrorCode;
import dev.millrace.model.FailureKind;
import java.util.OptionalLong;
import java.util.Set;

/// Decides whether a failed task is retried, and whether its failure ends the job. Pure.
///
/// The [FailureKind] determines whether a task is retried. An attempt is *lost* if it failed
/// through no fault of its program, for example because a node was unavailable. A `FINAL` failure,
/// such as bad input, would only happen again and is never retried.
///
/// If a task's program fails or hits a limit on its last try, or too many workers die while running
/// it, the task is *set aside*: the other tasks continue, and the user can rerun it alone later. A
/// job ends immediately if too many of its tasks are set aside, or if a task fails for good for any
/// other reason.
///
/// Stopping at the first failure would be simpler, but one bad record shouldn't waste most of a
/// night's work.
///
/// @param clustered whether the job runs in a cluster, where a task can move to another worker and
///   outputs can be lost
/// @param maxWorkerDeaths how many workers may die while running a task before the task is set
///   aside
/// @param noProgramRetry whether to skip the retry when a task's program fails or hits a limit
public record FailureRule(boolean clustered, int maxWorkerDeaths, boolean noProgramRetry) {
  static final FailureRule ONE_MACHINE =
      new FailureRule(/* clustered= */ false, Integer.MAX_VALUE, /* noProgramRetry= */ false);

  /// The rule for plug-ins, external workers and unsandboxed commands, all of which can crash their
  /// worker.
  static final FailureRule UNCONFINED =
      new FailureRule(/* clustered= */ true, /* maxWorkerDeaths= */ 2, /* noProgramRetry= */ false);

  /// The rule for Millrace's own instructions and sandboxed commands, which are almost never the
  /// reason why a worker dies.
  static final FailureRule CONFINED =
      new FailureRule(/* clustered= */ true, /* maxWorkerDeaths= */ 5, /* noProgramRetry= */ false);

  /// The maximum number of tries for a task whose attempts keep getting lost.
  static final int MAX_LOST_TRIES = 5;

  /// The equivalent of `MAX_LOST_TRIES` in a cluster. The pauses between these tries add up to more
  /// than the time after which a silent node is declared lost.
  static final int MAX_LOST_TRIES_IN_CLUSTER = 12;

  /// The maximum number of tries for a task whose program fails or hits a limit.
  static final int PROGRAM_TRIES = 2;

  /// The factor by which a task's limits are raised after it has hit one.
  static final int RETRY_LIMIT_FACTOR = 2;

  /// The pause before a lost task is retried. It is multiplied by the number of losses.
  static final long RETRY_NANOS = 200_000_000L;

  /// If this many tasks are set aside before any has finished, the program is considered broken.
  static final int HOPELESS_TASKS = 3;

  /// The equivalent of `HOPELESS_TASKS` for `--each` jobs, which write one output per input. It is
  /// higher because a repeated job starts with the inputs that failed before, and must get past
  /// them.
  static final int HOPELESS_INPUTS = 100;

  /// The number of tasks that may be set aside without ending the job, or a tenth of all tasks if
  /// that is more.
  private static final int SET_ASIDE_TASKS = 16;

  /// Errors that might not occur on another worker. CANCELLED is included because a worker that
  /// shuts down cancels its attempts.
  private static final Set<ErrorCode> WORKER_SPECIFIC_ERRORS =
      Set.of(
          ErrorCode.DISK_FULL,
          ErrorCode.VOLUME_FULL,
          ErrorCode.READ_ONLY,
          ErrorCode.BUSY,
          ErrorCode.IO_ERROR,
          ErrorCode.CHUNK_GONE,
          ErrorCode.NO_SUCH_PROGRAM,
          ErrorCode.SANDBOX_INCOMPLETE,
          ErrorCode.ACCESS_DENIED,
          ErrorCode.CANCELLED);

  public static FailureRule inCluster(JobAdmission.Admitted job) {
    return job.call() instanceof RemoteProgramCall || job.spec().options().unsandboxed()
        ? UNCONFINED
        : CONFINED;
  }

  /// Returns a copy of this rule for a workflow step, which is not retried when its program fails,
  /// only when its worker is lost.
  public FailureRule forStep() {
    return new FailureRule(clustered, maxWorkerDeaths, /* noProgramRetry= */ true);
  }

  /// Whether the job's program can crash its worker. This compares only `maxWorkerDeaths`, so that
  /// it also recognizes a copy of `UNCONFINED` from [#forStep].
  public boolean unconfined() {
    return maxWorkerDeaths == UNCONFINED.maxWorkerDeaths;
  }

  /// Classifies an error. In a cluster, a worker-specific error counts as a lost attempt, because
  /// the task may succeed on another worker.
  public FailureKind kind(ErrorCode code) {
    return clustered && WORKER_SPECIFIC_ERRORS.contains(code)
        ? FailureKind.LOST
        : FailureKind.of(code);
  }

  /// Returns the pause before a task's next try, or empty if the task isn't retried.
  ///
  /// @param history the task's history, including its latest failure, which is of the given `kind`
  OptionalLong pauseNanos(RetryHistory history, FailureKind kind) {
    boolean again =
        switch (kind) {
          case LOST -> history.losses() < (clustered ? MAX_LOST_TRIES_IN_CLUSTER : MAX_LOST_TRIES);
          case PROGRAM, LIMIT -> !noProgramRetry && history.programFailures() < PROGRAM_TRIES;
          case FINAL -> false;
        };
    return again && history.deaths() < maxWorkerDeaths
        ? OptionalLong.of(kind == FailureKind.LOST ? history.losses() * RETRY_NANOS : 0)
        : OptionalLong.empty();
  }

  /// Whether the whole job ends, now that one of its tasks has failed and won't be retried.
  ///
  /// After a program failure or an exceeded limit, the job ends in two cases: many tasks are set
  /// aside before any has finished, or too many are set aside in total. Only the first case applies
  /// to an `--each` job.
  ///
  /// @param stage the task's stage of the job, which already counts the task as set aside
  /// @param outputPerInput whether this is an `--each` job
  static boolean endsJob(FailureKind kind, StageRun stage, boolean outputPerInput) {
    int aside = stage.setAsideTasks();
    return switch (kind) {
      case LOST, FINAL -> true;
      case PROGRAM, LIMIT ->
          outputPerInput
              ? stage.finishedTasks() == 0 && aside >= HOPELESS_INPUTS
              : (stage.finishedTasks() == 0 && aside >= HOPELESS_TASKS)
                  || aside > Math.max(SET_ASIDE_TASKS, stage.tasks() / 10);
    };
  }
}
