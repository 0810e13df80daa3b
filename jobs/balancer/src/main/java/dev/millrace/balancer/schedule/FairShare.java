package dev.millrace.balancer.schedule;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.Priority;
import java.util.Comparator;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Decides which job may start the next task on a worker. Each job's score is (its number of
/// running tasks on all workers + 1) × a weight: 1 for high priority, 4 for normal and 16 for low.
/// The lowest score wins, and the oldest job wins a tie.
///
/// For example, a normal job with one running task scores 8. A high-priority job with six running
/// tasks scores 7, so it gets the next free slot. After that both score 8, and the older one wins.
///
/// A worker accepts more tasks (places) than it runs at once (slots), and the tasks then take
/// turns. Any job may use a free slot, but the extra places are restricted:
///
/// - The last places, as many as there are slots, are reserved for small jobs that started
///   recently, so that such jobs needn't wait for a long job's task to finish.
///
/// - The other extra places are also open to high-priority jobs and to jobs with nothing running,
///   so that they aren't held up by long tasks that can't be split.
///
/// As a result, no job has more tasks on a worker than that worker has slots, or can use all of the
/// worker's memory. The exception is a cluster job whose tasks take less time than the messages
/// that start and report them. It may fill all places, so that the slots don't wait for the
/// network.
///
/// @param allSlots the total number of slots on all workers
record FairShare(WorkerLoad worker, int allSlots, long now) {
  /// How long a job counts as recently started.
  static final long RECENT_START_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// A job counts as small if its input per slot is at most this size.
  private static final long SMALL_BYTES_PER_SLOT = 64 * ByteUnits.MIB;

  private static final Comparator<LiveJob> ORDER =
      Comparator.<LiveJob>comparingInt(live -> (live.run.stage().runningTasks() + 1) * weight(live))
          .thenComparing(live -> live.run.job().id());

  /// Returns the weight of each running task in a job's score. Each higher priority level divides
  /// it by four.
  private static int weight(LiveJob live) {
    return switch (live.run.job().spec().options().priority()) {
      case HIGH -> 1;
      case NORMAL -> 4;
      case LOW -> 16;
    };
  }

  /// Chooses the task that the worker starts next, or returns empty if no job may start one now.
  ///
  /// @param jobs the jobs in the order in which they started
  /// @param nextTaskOf returns the task that a given job would start on this worker
  <T> Optional<T> next(
      SequencedCollection<LiveJob> jobs, Function<LiveJob, Optional<T>> nextTaskOf) {
    Optional<T> next = Optional.empty();
    if (!worker.canAcceptTask()) {
      return next;
    }
    LiveJob best = null;
    // Only recent jobs can use a reserved place, and they are at the end of `jobs`.
    for (LiveJob live :
        worker.onlyReservedPlacesLeft()
            ? jobs.reversed().stream().takeWhile(this::startedRecently).toList()
            : jobs) {
      if ((worker.slotFree() || mayUseExtraPlace(live))
          && (best == null || ORDER.compare(live, best) < 0)) {
        Optional<T> found = nextTaskOf.apply(live);
        if (found.isPresent()) {
          best = live;
          next = found;
        }
      }
    }
    return next;
  }

  /// Whether a job may start a task on this worker although no slot is free.
  private boolean mayUseExtraPlace(LiveJob live) {
    // A cluster job whose next task is very short may fill all places.
    if (live.run.rule().clustered()
        && live.run.next(now).filter(live.run.stage()::isShortPiece).isPresent()) {
      return true;
    }
    if (worker.attemptsOf(live) >= worker.offer.slots()) {
      return false;
    }
    boolean urgent = live.run.job().spec().options().priority() == Priority.HIGH;
    boolean mayUseUnreservedPlace =
        !worker.onlyReservedPlacesLeft() && (live.run.stage().runningTasks() == 0 || urgent);
    return mayUseUnreservedPlace
        || (startedRecently(live) && live.layout.totalBytes() <= SMALL_BYTES_PER_SLOT * allSlots);
  }

  private boolean startedRecently(LiveJob live) {
    return now - live.beganNanos < RECENT_START_NANOS;
  }
}
