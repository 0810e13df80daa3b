package dev.millrace.balancer.run;

import dev.millrace.balancer.admission.DescribedCall;
import dev.millrace.balancer.admission.JobAdmission;
import dev.millrace.base.ErrorCode;
import dev.millrace.model.FailureKind;
import java.util.OptionalLong;
import java.util.Set;

/// What follows from a task's failure. Pure.
///
/// The [FailureKind] decides whether a task is tried again. When a task's program finally fails or
/// reaches a limit, the task is set aside and the others continue, because it can be run again
/// alone later. A job ends immediately when most of its tasks fail, or when a task has any other
/// failure.
///
/// @param clustered whether there can be other workers, and outputs can be lost
/// @param deaths how many workers may end while they compute a task, before it is set aside
/// @param once whether a task whose program fails is not tried again
public record FailureRule(boolean clustered, int deaths, boolean once) {
  static final FailureRule ONE_MACHINE = new FailureRule(false, Integer.MAX_VALUE, false);

  /// The rule for plug-ins, foreign workers and commands without a sandbox: these can end their
  /// worker.
  static final FailureRule UNCONFINED = new FailureRule(true, 2, false);

  /// The rule for Millrace's own instructions and sandboxed commands. When their worker ends, that
  /// almost always has another reason.
  static final FailureRule CONFINED = new FailureRule(true, 5, false);

  /// Tries of a task that is lost again and again.
  static final int TRIES = 5;

  /// The tries of a task that is lost again and again in a cluster. Their pauses outlast the time
  /// until a silent node counts as lost.
  static final int CLUSTER_TRIES = 12;

  /// Tries of a task whose program fails or hits a limit.
  static final int PROGRAM_TRIES = 2;

  /// How many times its limits a task may use that hit one.
  static final int MORE_LIMITS = 2;

  /// The pause before a lost task is tried again, times how often it was lost.
  static final long RETRY_NANOS = 200_000_000L;

  /// When this many tasks were set aside and none is finished, the program is at fault.
  static final int HOPELESS_TASKS = 3;

  /// Where each input has an output of its own, the program is at fault when this many were set
  /// aside and none is finished. A repeated job begins with the inputs that failed before, and must
  /// get past them.
  static final int HOPELESS_INPUTS = 100;

  /// Tasks that may be set aside before the job ends; beyond them a tenth of all.
  private static final int SET_ASIDE_TASKS = 16;

  /// Failures that need not happen on another worker. One that stops cancels its attempts.
  private static final Set<ErrorCode> OF_ONE_WORKER =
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
    return job.call() instanceof DescribedCall || job.spec().options().unsandboxed()
        ? UNCONFINED
        : CONFINED;
  }

  /// Returns a copy for a step, which is only repeated when its worker is lost.
  public FailureRule forStep() {
    return new FailureRule(clustered, deaths, true);
  }

  public boolean unconfined() {
    return deaths == UNCONFINED.deaths;
  }

  public FailureKind kind(ErrorCode code) {
    return clustered && OF_ONE_WORKER.contains(code) ? FailureKind.LOST : FailureKind.of(code);
  }

  /// The pause before the next try of a task; absent when there is none.
  ///
  /// @param history with its latest failure, which is of this `kind`
  OptionalLong pauseNanos(RetryHistory history, FailureKind kind) {
    boolean again =
        switch (kind) {
          case LOST -> history.losses() < (clustered ? CLUSTER_TRIES : TRIES);
          case PROGRAM, LIMIT -> !once && history.faults() < PROGRAM_TRIES;
          case FINAL -> false;
        };
    return again && history.deaths() < deaths
        ? OptionalLong.of(kind == FailureKind.LOST ? history.losses() * RETRY_NANOS : 0)
        : OptionalLong.empty();
  }

  /// Whether a job ends when a task has failed for good.
  ///
  /// @param stage with that task among those set aside
  /// @param each whether each input has an output of its own
  static boolean endsJob(FailureKind kind, StageRun stage, boolean each) {
    int aside = stage.setAsideTasks();
    return switch (kind) {
      case LOST, FINAL -> true;
      case PROGRAM, LIMIT ->
          each
              ? stage.finishedTasks() == 0 && aside >= HOPELESS_INPUTS
              : (stage.finishedTasks() == 0 && aside >= HOPELESS_TASKS)
                  || aside > Math.max(SET_ASIDE_TASKS, stage.tasks() / 10);
    };
  }
}
