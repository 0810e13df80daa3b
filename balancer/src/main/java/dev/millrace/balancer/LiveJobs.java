package dev.millrace.balancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.balancer.JobAdmission.Admitted;
import dev.millrace.balancer.plan.PieceCutter;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.model.task.TaskReport;
import dev.millrace.model.task.WorkerOffer;
import dev.millrace.net.Catalog;
import dev.millrace.net.Worker;
import dev.millrace.program.InputLayout;
import dev.millrace.program.Piece;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// The jobs that run here: adds the lock, the waiting and the threads to [JobTable]. One virtual
/// thread for each job does what it needs in the catalog ([JobDriver]); tasks run at the worker.
/// Thread-safe.
final class LiveJobs implements AutoCloseable {
  private static final long CANCEL_WAIT_NANOS = 10_000_000_000L;
  private static final int REVISIONS_PER_MILLI_SHIFT = 10;

  private final Catalog catalog;

  private final Worker worker;
  private final IdSource ids;
  private final Clock clock;
  private final Outbox outbox = new Outbox();
  private final Set<Thread> drivers = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();

  /// With all its jobs.
  @GuardedBy("lock")
  private final JobTable table;

  LiveJobs(Catalog catalog, Worker worker, IdSource ids, Clock clock) {
    this.ids = ids;
    this.catalog = catalog;

    this.worker = worker;
    this.clock = clock;
    WorkerOffer offer = worker.offer();
    this.table = new JobTable(offer.node(), offer.slots(), offer.places(), clock.nanoTime());
    worker.reportTo(this::report);
  }

  /// Does something with the table under the lock, and then tells the worker what was decided.
  private <T> T locked(Function<JobTable, T> step) {
    lock.lock();
    try {
      return step.apply(table);
    } finally {
      lock.unlock();
      outbox.send();
    }
  }

  /// Decides what the worker is to do now.
  private void decide(JobTable jobs) {
    for (TaskOrder order : jobs.place(clock.nanoTime())) {
      outbox.add(() -> start(order));
    }
  }

  private void cancelUnwanted(JobTable jobs) {
    jobs.unwanted().forEach(attempt -> outbox.add(() -> worker.cancel(attempt)));
  }

  private void start(TaskOrder order) {
    switch (worker.start(order)) {
      case TAKEN -> {}
      case CLOSED ->
          report(
              new TaskReport.Failed(
                  order.attempt(),
                  ErrorCode.UNAVAILABLE,
                  "task " + order.task() + ": the worker is stopping: submit the job again later",
                  ""));
    }
  }

  /// Refuses a job that there is no room for.
  ///
  /// @throws MillraceException BUSY, or UNAVAILABLE when the node stops
  void checkRoom() {
    locked(jobs -> {
      if (jobs.closed()) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE, "job: the node is stopping: submit it again later");
      }
      JobRoom.check(jobs.all());
      return true;
    });
  }

  /// How inputs are cut for a job.
  ///
  /// @param layout of some of its inputs, as if they were all there are
  PieceCutter cutter(Admitted admitted, InputLayout layout) {
    return locked(jobs -> jobs.cutter(admitted, layout));
  }

  /// Begins to run a job that the catalog has.
  ///
  /// @param done its recorded tasks
  JobProgress begin(Job job, Admitted admitted, List<TaskResult> done) {
    List<Piece> finished =
        done.stream()
            .filter(task -> task.stage() == 0)
            .map(task -> new Piece(task.task(), task.inputOffset(), task.inputBytes()))
            .toList();
    return begin(job, admitted, done, cutter(admitted, admitted.layout()).rest(finished));
  }

  /// Begins to run a job that the catalog has.
  ///
  /// @param done tasks that the catalog has for it
  /// @param rest the other pieces
  JobProgress begin(Job job, Admitted admitted, List<TaskResult> done, List<Piece> rest) {
    List<TaskResult> pieces = done.stream().filter(task -> task.stage() == 0).toList();
    List<TaskResult> later = done.stream().filter(task -> task.stage() > 0).toList();
    // Above any revision of an earlier run of the same job, also when the clock was set back.
    long revision = IdSource.millis(ids.timeOrdered()) << REVISIONS_PER_MILLI_SHIFT;
    JobRun run = new JobRun(job, admitted.call().combine(), rest, pieces, revision);
    LiveJob live =
        locked(jobs -> {
          LiveJob added =
              new LiveJob(
                  job,
                  run,
                  admitted,
                  clock.nanoTime(),
                  lock.newCondition(),
                  jobs.sizes(job.spec().program()),
                  later);
          jobs.add(added);
          decide(jobs);
          return added;
        });
    drive(new JobDriver(this, live, catalog));
    return progress(job.id()).orElseThrow();
  }

  private void drive(JobDriver driver) {
    Thread thread =
        Thread.ofVirtual()
            .name("job-" + driver.id())
            .unstarted(() -> {
              try {
                driver.run();
              } finally {
                // An ended thread would keep its job, with all its inputs, for as long as it is
                // known.
                drivers.remove(Thread.currentThread());
              }
            });
    drivers.add(thread);
    thread.start();
  }

  private void report(TaskReport report) {
    locked(jobs -> {
      Optional<LiveJob> changed = jobs.report(report, clock.nanoTime());
      changed.ifPresent(live -> changed(jobs, live));
      if (changed.isEmpty()) {
        decide(jobs);
      }
      return true;
    });
  }

  /// For the driver: changes the job's state.
  void change(LiveJob live, StateChange change) {
    locked(jobs -> {
      change.apply(live.run, clock.nanoTime());
      changed(jobs, live);
      return true;
    });
  }

  /// A step of [JobRun].
  interface StateChange {
    void apply(JobRun run, long nowNanos);
  }

  private void changed(JobTable jobs, LiveJob live) {
    if (live.run.stopping()) {
      cancelUnwanted(jobs);
    }
    jobs.removeEnded(live, clock.nanoTime());
    decide(jobs);
    live.changed.signalAll();
  }

  Optional<LiveJob> find(JobId id) {
    return locked(jobs -> jobs.find(id));
  }

  Optional<JobProgress> progress(JobId id) {
    return locked(jobs -> jobs.progress(id, clock.nanoTime()));
  }

  Optional<JobProgress> await(JobId id, long revision, Duration atMost) {
    return locked(jobs -> {
      Optional<LiveJob> live = jobs.find(id);
      if (live.isPresent()) {
        JobRun run = live.get().run;
        long left = atMost.toNanos();
        while (run.revision() <= revision && !run.ended() && left > 0) {
          left = awaitChange(live.get(), left);
        }
      }
      return jobs.progress(id, clock.nanoTime());
    });
  }

  /// Stops a job and waits until it has ended, or ten seconds while the catalog can't be reached.
  /// Absent when it doesn't run here and did not lately.
  Optional<JobProgress> cancel(JobId id) {
    Optional<LiveJob> found = find(id);
    found.ifPresent(live -> change(live, JobRun::cancel));
    return locked(jobs -> {
      if (found.isPresent()) {
        long left = CANCEL_WAIT_NANOS;
        while (!found.get().run.ended() && !jobs.closed() && left > 0) {
          left = awaitChange(found.get(), left);
        }
      }
      return jobs.progress(id, clock.nanoTime());
    });
  }

  /// The job when it has ended.
  Job awaitEnd(LiveJob live) {
    return locked(jobs -> {
      while (!live.run.ended()) {
        requireOpen(jobs);
        awaitChange(live, Long.MAX_VALUE);
      }
      return live.run.job();
    });
  }

  /// The result of a task of the present stage when it is recorded; absent when there is no such
  /// task, or the job stops before.
  Optional<TaskResult> awaitResult(LiveJob live, int task) {
    return locked(jobs -> {
      JobRun run = live.run;
      while (run.readable(task).isEmpty() && task < run.stage().tasks() && !run.ended()) {
        requireOpen(jobs);
        if (run.hurry(task)) {
          live.changed.signalAll();
        }
        awaitChange(live, Long.MAX_VALUE);
      }
      return run.readable(task);
    });
  }

  /// Whether the job will have no answer.
  boolean stopped(LiveJob live) {
    return locked(
        _ -> live.run.stopping() || (live.run.ended() && live.run.job().failure().isPresent()));
  }

  private static void requireOpen(JobTable jobs) {
    if (jobs.closed()) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "job: the node is stopping: ask again when it runs");
    }
  }

  @SuppressWarnings("WaitNotInLoop") // each caller is a loop over its own condition
  private static long awaitChange(LiveJob live, long nanos) {
    try {
      return live.changed.awaitNanos(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MillraceException(
          ErrorCode.INTERRUPTED,
          "job " + live.job.id() + ": waiting was interrupted: ask again",
          e);
    }
  }

  /// For the driver: what to do next, after waiting for it; absent when the node stops.
  Optional<Duty> nextDuty(LiveJob live, long tickNanos) {
    Optional<Duty> next = duty(live);
    while (next.isPresent() && next.get() instanceof Duty.Await) {
      locked(jobs -> {
        boolean still = live.run.duty(clock.nanoTime()) instanceof Duty.Await;
        if (still && !jobs.closed()) {
          awaitChange(live, tickNanos);
        }
        return true;
      });
      next = duty(live);
    }
    return next;
  }

  private Optional<Duty> duty(LiveJob live) {
    return locked(jobs -> {
      if (jobs.closed()) {
        return Optional.empty();
      }
      long now = clock.nanoTime();
      if (jobs.asksForStatus(now)) {
        jobs.read(worker.status(), now);
      }
      live.run.tick(now);
      decide(jobs);
      live.changed.signalAll();
      return Optional.of(live.run.duty(now));
    });
  }

  /// For the driver: what is finished and not recorded, at most one batch.
  List<TaskResult> unrecorded(LiveJob live) {
    return locked(_ -> live.run.ended() ? List.of() : live.run.batch());
  }

  /// Jobs that have not ended.
  List<JobId> unended() {
    return locked(jobs -> jobs.all().stream().map(live -> live.job.id()).toList());
  }

  /// Stops all; jobs stay as they are in the catalog.
  @Override
  public void close() {
    locked(jobs -> {
      jobs.close();
      cancelUnwanted(jobs);
      jobs.all().forEach(live -> live.changed.signalAll());
      return true;
    });
    try {
      for (Thread driver : drivers) {
        driver.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
