package dev.millrace.balancer.run;

import dev.millrace.base.ErrorMessage;
import dev.millrace.model.FailureKind;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.program.Piece;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Counts the worker crashes that a job's tasks cause, so that the count survives a takeover by a
/// new balancer (job scheduler). A task that crashes too many workers is given up ("set aside").
/// Not thread-safe.
///
/// A task attempt is *missing* if no worker holds it, although the job's saved history shows it as
/// running or already blamed. A missing attempt is *blamed*: it is assumed to have crashed its
/// worker. The blame is cleared if that worker has been running the whole time, or reports the
/// attempt late.
///
/// A job runs in stages, each with its own tasks. A task's crash count is called `deaths`.
public final class MissingAttempts {
  /// How long a slow worker has to show that it still holds an attempt.
  public static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// The attempts that the saved history shows as running or blamed, and whose stages haven't
  /// resumed yet.
  private final List<TaskAttempt> unresolved = new ArrayList<>();

  private record CrashedAttempt(TaskAttempt attempt, StageRun stage) {}

  private final Map<AttemptId, CrashedAttempt> missing = new LinkedHashMap<>();

  /// When an attempt was last blamed, which is the start of the grace period.
  private long blamedNanos;

  /// Notes which earlier attempts may turn out to be missing.
  ///
  /// @param earlier the job's history as saved in the catalog
  public MissingAttempts(JobHistory earlier) {
    earlier.attempts().stream()
        .filter(one ->
            one.outcome() == TaskAttempt.Outcome.RUNNING
                || one.outcome() == TaskAttempt.Outcome.BLAMED)
        .forEach(unresolved::add);
  }

  /// Returns the pieces (byte ranges of the input) that the unresolved attempts of the first stage
  /// were processing. The resumed job must keep these boundaries, so that the crash counts still
  /// apply to the same tasks.
  public List<Piece> pieces() {
    return unresolved.stream()
        .filter(one -> one.task().stage() == 0)
        .map(MissingAttempts::piece)
        .toList();
  }

  private static Piece piece(TaskAttempt attempt) {
    return new Piece(attempt.task().task(), attempt.inputOffset(), attempt.inputBytes());
  }

  /// Whether the attempt's task is waiting to be started in this stage, with the same piece.
  private static boolean isWaitingIn(TaskAttempt attempt, StageRun stage) {
    return attempt.task().stage() == stage.stage() && stage.waits(piece(attempt));
  }

  /// Counts a worker crash against each task of the current stage whose attempt is missing. Call
  /// this before any task is adopted or started.
  ///
  /// An attempt with the cause `TRIAL` is a retry after a worker died while running the task, so
  /// that earlier crash is counted too.
  ///
  /// @param held the attempts of earlier balancers that workers still hold
  public void countCrashes(JobRun run, List<InheritedAttempts.Item> held, long now) {
    StageRun stage = run.stage();
    for (TaskAttempt attempt : unresolved) {
      if (isWaitingIn(attempt, stage)) {
        int task = attempt.task().task();
        if (attempt.cause() == TaskAttempt.Cause.TRIAL && stage.history(task).deaths() == 0) {
          stage.updateHistory(task, history -> history.plusDeaths(1));
        }
        // If no worker holds the attempt, blame it. The task's next attempt gets the cause RESUMED.
        if (held.stream().noneMatch(item -> item.held().attempt().equals(attempt.id()))) {
          stage.updateHistory(
              task, history -> history.plusDeaths(1).next(TaskAttempt.Cause.RESUMED));
          missing.put(attempt.id(), new CrashedAttempt(attempt, stage));
          run.attempts().amend(attempt, TaskAttempt.Outcome.BLAMED);
          blamedNanos = now;
        }
      }
    }
    unresolved.removeIf(attempt -> attempt.task().stage() <= stage.stage());
  }

  /// Clears the blame for an attempt when a worker reports late that it still holds it.
  public void clearBlame(JobRun run, AttemptId id) {
    CrashedAttempt crashed = missing.remove(id);
    if (crashed != null) {
      crashed
          .stage()
          .updateHistory(crashed.attempt().task().task(), history -> history.plusDeaths(-1));
      run.attempts().amend(crashed.attempt(), TaskAttempt.Outcome.ABANDONED);
    }
  }

  /// Clears the blame for attempts whose workers didn't crash. An attempt is saved before it is
  /// sent, so the worker may never have received it. This applies only to attempts that were saved
  /// as running, not to those that an earlier balancer had already blamed.
  ///
  /// @param outlived whether an attempt's worker has been running since before the attempt started
  public void clearBlameIfOutlived(JobRun run, Predicate<TaskAttempt> outlived) {
    missing.values().stream()
        .map(CrashedAttempt::attempt)
        .filter(attempt -> attempt.outcome() == TaskAttempt.Outcome.RUNNING)
        .filter(outlived)
        .toList()
        .forEach(attempt -> clearBlame(run, attempt.id()));
  }

  /// Once the grace period is over, sets aside the tasks that have crashed too many workers. Does
  /// nothing while the job has returned to an earlier stage to recompute lost outputs.
  public void setAsideCrashingTasks(JobRun run, long now) {
    if (missing.isEmpty() || now - blamedNanos < GRACE_NANOS || run.redoingStage()) {
      return;
    }
    for (TaskAttempt attempt :
        missing.values().stream().map(CrashedAttempt::attempt).toList().reversed()) {
      Piece piece = piece(attempt);
      int deaths = run.stage().history(piece.task()).deaths();
      if (isWaitingIn(attempt, run.stage()) && deaths >= run.rule().maxWorkerDeaths()) {
        ErrorMessage error = JobViews.crashedWorkersError(attempt.task(), deaths);
        // Record a start and an immediate failure, without running the task. It has reached the
        // limit on worker deaths, so `failed` sets it aside instead of retrying it.
        run.started(piece.task(), now);
        run.failed(
            piece,
            new TaskFailure(
                attempt.task(),
                /* attempt= */ deaths,
                attempt.node(),
                piece.offset(),
                piece.lengthBytes(),
                FailureKind.PROGRAM,
                error.text(),
                /* log= */ "",
                error.info()),
            now);
      }
    }
    missing.clear();
  }
}
