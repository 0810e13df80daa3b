package dev.millrace.balancer.schedule;

import dev.millrace.balancer.run.StageRun;
import dev.millrace.model.task.TaskAttempt.Cause;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Decides which running tasks get an additional (speculative) attempt on another worker. An
/// *attempt* is one execution of a task. This class has no state or side effects.
///
/// If all workers running a task are suspect (not responding), the task gets another attempt as
/// soon as an eligible worker can accept it, even if that attempt has to share a slot.
///
/// A *straggler* is an attempt that has run for longer than [#STRAGGLER_NANOS], and for more than
/// twice the median time of its stage. Its task gets another attempt if the job has no waiting task
/// and a slot is free. These extra attempts use at most a tenth of all slots, but one is always
/// allowed. There are four special cases:
///
/// - An attempt that is only storing its output (`holdsPlace` is false) isn't a straggler, unless
///   it runs on a volunteer (a PC outside the cluster). Its transfers time out if they make no
///   progress, and a second attempt would send the same bytes over the same network links.
///
/// - While no median is known, an attempt on a volunteer becomes a straggler after
///   [#VOLUNTEER_NANOS].
///
/// - An attempt that is waiting for memory or cores counts as a straggler regardless of the median,
///   because another worker may have those resources.
///
/// - A workflow step that has started is never a straggler, because it should run only once.
///
/// A suspect worker's tasks are repeated at once. Waiting until it is lost would cost ten seconds,
/// whereas a false alarm only duplicates its current tasks.
final class SpeculativeAttempts {
  static final long STRAGGLER_NANOS = TimeUnit.SECONDS.toNanos(3);
  static final long VOLUNTEER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int STRAGGLER_FACTOR = 2;
  private static final int SLOTS_PER_EXTRA_ATTEMPT = 10;

  private SpeculativeAttempts() {}

  /// Chooses an extra attempt for a task whose workers are all suspect. It may share a slot, but
  /// may not use the capacity that is reserved for small, recently started jobs.
  static Optional<TaskPlacement.Choice> forSuspect(
      Collection<LiveAttempt> attempts, WorkerPool pool) {
    List<WorkerLoad> workers =
        pool.workersAcceptingTasks().stream()
            .filter(worker -> !worker.onlyReservedPlacesLeft())
            .toList();
    return firstPlaceable(
        attempts.stream()
            .filter(attempt -> attempt.worker.suspect && responsiveAttempts(attempt) == 0),
        workers,
        pool,
        Cause.SUSPECT);
  }

  static Optional<TaskPlacement.Choice> forStraggler(
      Collection<LiveAttempt> attempts, WorkerPool pool, long now) {
    long inFlight =
        attempts.stream()
            .filter(attempt -> attempt.cause == Cause.STRAGGLER && attempt.resultNeeded)
            .count();
    if (inFlight >= Math.max(1, pool.slots() / SLOTS_PER_EXTRA_ATTEMPT)) {
      return Optional.empty();
    }
    List<WorkerLoad> workers =
        pool.workersAcceptingTasks().stream().filter(WorkerLoad::slotFree).toList();
    return firstPlaceable(
        attempts.stream().filter(attempt -> isStraggler(attempt, now)),
        workers,
        pool,
        Cause.STRAGGLER);
  }

  /// Whether an attempt is slow enough to be duplicated. It must have been sent to its worker, and
  /// be its task's only attempt on a responsive worker. The class comment gives the reasons for the
  /// other conditions.
  private static boolean isStraggler(LiveAttempt attempt, long now) {
    StageRun stage = attempt.live.run.stage();
    long elapsed = now - attempt.startedNanos;
    // The last two conditions hold for any attempt that is still waiting for memory or cores. Any
    // other attempt must not be a workflow step, and must have run for more than twice the median
    // time or, while no median is known, for more than `VOLUNTEER_NANOS` on a volunteer.
    return elapsed > STRAGGLER_NANOS
        && stage.waitingTasks() == 0
        && attempt.isOrderSent()
        && (attempt.holdsPlace || attempt.worker.volunteer())
        && !attempt.worker.suspect
        && responsiveAttempts(attempt) == 1
        && (attempt.waitsForResources || !attempt.live.job.spec().program().isStep())
        && (attempt.waitsForResources
            || (stage.hasMeasuredPace()
                ? elapsed / STRAGGLER_FACTOR > stage.medianNanos(attempt.piece)
                : attempt.worker.volunteer() && elapsed > VOLUNTEER_NANOS));
  }

  /// Counts the attempts of the same task that are on responsive workers.
  private static long responsiveAttempts(LiveAttempt attempt) {
    return attempt.live.attemptsOf(attempt.piece.task()).stream()
        .filter(one -> !one.worker.suspect)
        .count();
  }

  private static Optional<TaskPlacement.Choice> firstPlaceable(
      Stream<LiveAttempt> candidates, List<WorkerLoad> workers, WorkerPool pool, Cause cause) {
    return candidates
        .filter(attempt -> attempt.resultNeeded && !attempt.cancelled)
        .flatMap(attempt ->
            attempt
                .live
                .placement
                .workerForExtraAttempt(attempt.piece, workers, pool)
                .map(worker -> new TaskPlacement.Choice(attempt.live, attempt.piece, worker, cause))
                .stream())
        .findFirst();
  }
}
