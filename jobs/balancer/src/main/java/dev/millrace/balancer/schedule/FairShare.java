package dev.millrace.balancer.schedule;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.Priority;
import java.util.Comparator;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Decides which job gets a worker's next place. This is the job with the fewest running tasks on
/// all workers for its priority; if several are equal, the oldest.
///
/// A worker has more places than slots; tasks beyond the slots take turns there. While a slot is
/// free, any job may begin a task. Of the places beyond
///
/// - the last, as many as slots, are kept for young, small jobs: these never wait for the end of
///   another job's task;
/// - the others are for them too, for urgent jobs, and for jobs that have nothing running: those
///   are not held up by long tasks that can't be cut.
///
/// So no job has more tasks than there are slots, and no job can use all the memory of a worker.
/// The exception is a job in a cluster whose tasks take less time than their messages. It may fill
/// the places, so that the slots don't wait for the network.
///
/// @param allSlots of all workers
record FairShare(WorkerLoad worker, int allSlots, long now) {
  /// How long a job is young.
  static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// A job is small when it has no more input for each slot.
  private static final long SMALL_BYTES_PER_SLOT = 64 * ByteUnits.MIB;

  private static final Comparator<LiveJob> ORDER =
      Comparator.<LiveJob>comparingInt(live -> (live.run.stage().runningTasks() + 1) * weight(live))
          .thenComparing(live -> live.run.job().id());

  /// How much a running task counts for its job's share. Each step of priority makes it a quarter.
  private static int weight(LiveJob live) {
    return switch (live.run.job().spec().options().priority()) {
      case HIGH -> 1;
      case NORMAL -> 4;
      case LOW -> 16;
    };
  }

  /// The piece that gets the place; absent when no job has one that may begin now.
  ///
  /// @param jobs in the order in which they began
  /// @param piece what a job would begin on this worker
  <T> Optional<T> next(SequencedCollection<LiveJob> jobs, Function<LiveJob, Optional<T>> piece) {
    Optional<T> next = Optional.empty();
    if (!worker.placeFree()) {
      return next;
    }
    LiveJob best = null;
    for (LiveJob live :
        worker.onlyKeptLeft() ? jobs.reversed().stream().takeWhile(this::young).toList() : jobs) {
      if ((worker.slotFree() || mayTakeTurns(live))
          && (best == null || ORDER.compare(live, best) < 0)) {
        Optional<T> found = piece.apply(live);
        if (found.isPresent()) {
          best = live;
          next = found;
        }
      }
    }
    return next;
  }

  private boolean mayTakeTurns(LiveJob live) {
    if (live.run.rule().clustered()
        && live.run.next(now).filter(live.run.stage()::brief).isPresent()) {
      return true;
    }
    if (worker.attemptsOf(live) >= worker.offer.slots()) {
      return false;
    }
    boolean urgent = live.run.job().spec().options().priority() == Priority.HIGH;
    boolean rest = !worker.onlyKeptLeft() && (live.run.stage().runningTasks() == 0 || urgent);
    return rest || (young(live) && live.layout.totalBytes() <= SMALL_BYTES_PER_SLOT * allSlots);
  }

  private boolean young(LiveJob live) {
    return now - live.beganNanos < YOUNG_NANOS;
  }
}
