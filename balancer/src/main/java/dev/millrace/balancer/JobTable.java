package dev.millrace.balancer;

import dev.millrace.balancer.JobAdmission.Admitted;
import dev.millrace.balancer.plan.LearnedCosts;
import dev.millrace.balancer.plan.PieceCutter;
import dev.millrace.balancer.plan.PieceSizes;
import dev.millrace.model.FailureKind;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.NodeId;
import dev.millrace.model.Program;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.model.task.TaskReport;
import dev.millrace.model.task.TaskStatus;
import dev.millrace.program.InputLayout;
import dev.millrace.program.Piece;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/// The jobs that have not ended, and the attempts of their tasks that the worker has: which tasks
/// it gets next, and what follows from its reports. Not thread-safe. Times are nanoseconds of one
/// monotonic clock.
final class JobTable {
  /// Ended jobs whose last progress is remembered.
  private static final int ENDED_JOBS = 1000;

  /// How often the worker is asked how far tasks have come.
  private static final long STATUS_NANOS = 100_000_000L;

  /// An attempt that the worker has.
  private static final class Attempt {
    private final LiveJob live;
    private final Piece piece;
    private final int tried;
    private boolean inPlace = true;
    private boolean wanted = true;

    /// @param tried which of the task's tries it is
    Attempt(LiveJob live, Piece piece, int tried) {
      this.live = live;
      this.piece = piece;
      this.tried = tried;
    }
  }

  private final NodeId node;
  private final int slots;
  private final int places;
  private final SequencedMap<JobId, LiveJob> jobs = new LinkedHashMap<>();
  private final Map<AttemptId, Attempt> attempts = new HashMap<>();
  private final LearnedCosts costs = new LearnedCosts();
  private final Map<JobId, JobProgress> ended =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<JobId, JobProgress> eldest) {
          return size() > ENDED_JOBS;
        }
      };
  private int takenPlaces;
  private long lastAttempt;
  private long statusAsked;
  private boolean closed;

  /// @param node of the worker
  /// @param slots of the worker
  /// @param places of the worker
  JobTable(NodeId node, int slots, int places, long now) {
    this.node = node;
    this.slots = slots;
    this.places = places;
    this.statusAsked = now;
  }

  void add(LiveJob live) {
    costs.pace(live.job.spec().program().displayName()).ifPresent(live.run::expect);
    jobs.put(live.job.id(), live);
  }

  Optional<LiveJob> find(JobId id) {
    return Optional.ofNullable(jobs.get(id));
  }

  Collection<LiveJob> all() {
    return jobs.values();
  }

  /// Begins no more tasks. Those that stop now are run again after a restart.
  void close() {
    closed = true;
  }

  boolean closed() {
    return closed;
  }

  /// What a job has come to, when it is here or ended lately.
  Optional<JobProgress> progress(JobId id, long now) {
    LiveJob live = jobs.get(id);
    return live == null ? Optional.ofNullable(ended.get(id)) : Optional.of(progress(live, now));
  }

  JobProgress progress(LiveJob live, long now) {
    int share = Math.max(1, slots / Math.max(1, jobs.size()));
    return live.run.progress(now, share);
  }

  /// Puts a job that has ended among those that are only remembered.
  void removeEnded(LiveJob live, long now) {
    if (live.run.ended() && jobs.remove(live.job.id()) != null) {
      ended.put(live.job.id(), JobViews.ended(progress(live, now)));
    }
  }

  /// The tasks that the worker has room for; they count as begun.
  List<TaskOrder> place(long now) {
    List<TaskOrder> orders = new ArrayList<>();
    while (!closed) {
      FairShare.Load load = new FairShare.Load(takenPlaces, slots, places);
      Optional<LiveJob> next = FairShare.next(jobs.sequencedValues(), load, now);
      if (next.isEmpty()) {
        break;
      }
      LiveJob live = next.get();
      Piece piece = live.run.next(now).orElseThrow();
      TaskOrder order = live.order(new AttemptId(0, ++lastAttempt), piece);
      orders.add(order);
      attempts.put(order.attempt(), new Attempt(live, piece, order.tried().number()));
      takenPlaces++;
      live.run.started(piece.task(), now);
    }
    return orders;
  }

  /// The attempts of a job, or of all, that were not asked to stop yet and now have to.
  List<AttemptId> unwanted() {
    List<AttemptId> unwanted = new ArrayList<>();
    attempts.forEach((id, attempt) -> {
      if (attempt.wanted && (closed || attempt.live.run.stopping())) {
        attempt.wanted = false;
        unwanted.add(id);
      }
    });
    return unwanted;
  }

  /// Whether it is time to ask the worker for [#read]; then it counts as asked.
  boolean asksForStatus(long now) {
    boolean due = !attempts.isEmpty() && now - statusAsked >= STATUS_NANOS;
    statusAsked = due ? now : statusAsked;
    return due;
  }

  /// Takes note of what running tasks have read.
  void read(List<TaskStatus> statuses, long now) {
    for (TaskStatus status : statuses) {
      Attempt attempt = attempts.get(status.attempt());
      if (attempt != null) {
        attempt.live.run.stage().read(attempt.piece.task(), status.bytesRead(), now);
      }
    }
  }

  /// Takes what a worker reports.
  ///
  /// @return the job that has changed, if one has
  Optional<LiveJob> report(TaskReport report, long now) {
    Attempt attempt =
        switch (report) {
          case TaskReport.LeftSlot left -> attempts.get(left.attempt());
          case TaskReport.Finished _, TaskReport.Failed _ -> attempts.remove(report.attempt());
        };
    if (attempt == null) {
      return Optional.empty();
    }
    if (attempt.inPlace) {
      attempt.inPlace = false;
      takenPlaces--;
    }
    LiveJob live = attempt.live;
    switch (report) {
      case TaskReport.LeftSlot _ -> {
        return Optional.empty();
      }
      case TaskReport.Finished finished -> finish(live, finished.result(), now);
      case TaskReport.Failed failed -> {
        if (!closed) {
          live.run.failed(attempt.piece, failure(attempt, failed), now);
        }
      }
    }
    return Optional.of(live);
  }

  private TaskFailure failure(Attempt attempt, TaskReport.Failed report) {
    return new TaskFailure(
        new TaskId(attempt.live.run.stage().stage(), attempt.piece.task()),
        attempt.tried,
        node,
        attempt.piece.offset(),
        attempt.piece.lengthBytes(),
        FailureKind.of(report.code()),
        report.message(),
        report.log());
  }

  private void finish(LiveJob live, TaskResult result, long now) {
    if (result.stage() == 0) {
      String program = live.job.spec().program().displayName();
      costs.learn(program, result.inputBytes(), result.elapsedMillis() * 1_000_000);
    }
    live.run.finished(result, now);
    cutAgain(live);
  }

  /// Cuts the rest of a job again, when its finished pieces tell that others would do better.
  private void cutAgain(LiveJob live) {
    PieceSizes sizes = sizes(live.job.spec().program());
    if (!sizes.probe() && !sizes.isLike(live.sizes)) {
      live.sizes = sizes;
      PieceCutter cutter =
          new PieceCutter(live.layout, live.call.split(), slots, sizes.afterFirst());
      live.run.recut(from -> cutter.tail(from.offset(), from.task()));
    }
  }

  /// How inputs are cut for a job.
  ///
  /// @param layout of some of its inputs, as if they were all there are
  PieceCutter cutter(Admitted admitted, InputLayout layout) {
    return new PieceCutter(
        layout, admitted.call().split(), slots, sizes(admitted.spec().program()));
  }

  /// What an instruction's start costs is next to nothing, and noise: left alone, the bytes of
  /// answers that follow the cuts are the same each time.
  PieceSizes sizes(Program program) {
    PieceSizes sizes = costs.sizes(program.displayName());
    return switch (program) {
      case Program.Instruction _ -> sizes.anyLeast();
      case Program.Executable _ -> sizes;
    };
  }
}
