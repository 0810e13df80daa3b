package dev.millrace.balancer.schedule;

import dev.millrace.balancer.admission.JobAdmission.Admitted;
import dev.millrace.balancer.admission.ProgramText;
import dev.millrace.balancer.plan.PieceSizes;
import dev.millrace.balancer.run.JobRun;
import dev.millrace.balancer.run.MissingAttempts;
import dev.millrace.base.Bytes;
import dev.millrace.model.Content;
import dev.millrace.model.Job;
import dev.millrace.model.JobSpec;
import dev.millrace.model.NodeId;
import dev.millrace.model.Stored;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import dev.millrace.model.VolunteerUse;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.Directive;
import dev.millrace.model.task.InputPart;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.JobProgram;
import dev.millrace.model.task.ReductionInput;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.InputLayout;
import dev.millrace.program.Piece;
import dev.millrace.program.Segment;
import dev.millrace.program.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.stream.Collectors;

/// A job that this balancer runs. What changes of it is a part of the [JobTable].
final class LiveJob {
  /// The job as it was when it began to run here.
  final Job job;

  final JobRun run;
  final Admitted admitted;
  final Call call;
  final InputLayout layout;

  /// Text of its program.
  final long programBytes;

  /// About how much text its inputs' names and labels have.
  final long nameBytes;

  /// When the job began to run here.
  final long beganNanos;

  /// This condition is signalled whenever the job changes.
  final Condition changed;

  /// What its pieces were cut by.
  PieceSizes sizes;

  /// The number of slots for which the job's pieces were cut.
  int cutForSlots;

  final JobProgram program;
  final StepLease lease;
  final Locality locality = new Locality();
  final TaskPlacement placement = new TaskPlacement(this);

  /// The attempts that the running tasks of the present stage wait for, by task.
  final Map<Integer, List<LiveAttempt>> attempts = new HashMap<>();

  /// The results that workers keep, in the order in which they are recorded.
  final Deque<Won> unreleased = new ArrayDeque<>();

  /// Orders that wait until the catalog has their attempts.
  final Map<AttemptId, Directive.Start> unsent = new LinkedHashMap<>();

  /// This is set before the job is added to the table.
  MissingAttempts missing = new MissingAttempts(JobHistory.NONE);

  /// This is set when the job is added to the table.
  PieceChecks checks = new PieceChecks(VolunteerUse.NONE, new VolunteerTrust(() -> 0));

  /// The most attempts that all jobs of its owner may run at once.
  Optional<Integer> ownerSlots = Optional.empty();

  /// The workers that have had an attempt.
  final Set<NodeId> workers = new HashSet<>();

  /// An attempt whose result was accepted.
  record Won(AttemptId attempt, TaskResult result) {}

  /// Recorded results of stages that have not begun since the node started.
  private final List<TaskResult> recorded;

  /// Whether what the tasks of the latest stage write is the answer.
  private boolean answers;

  /// The results of all pieces, once their reduction has begun.
  private List<TaskResult> reduced = List.of();

  private long seenRevision = -1;
  private long seenRevisionNanos;

  /// @param recorded results of later stages, from before the node started
  LiveJob(
      Job job,
      JobRun run,
      Admitted admitted,
      long beganNanos,
      Condition changed,
      PieceSizes sizes,
      List<TaskResult> recorded) {
    this.job = job;
    this.run = run;
    this.admitted = admitted;
    this.call = admitted.call();
    this.layout = admitted.layout();
    this.programBytes = ProgramText.bytes(admitted.spec().program());
    this.nameBytes = nameBytes(admitted.spec());
    this.beganNanos = beganNanos;
    this.lease = new StepLease(job, beganNanos);
    this.changed = changed;
    this.sizes = sizes;
    this.recorded = List.copyOf(recorded);
    this.answers = !(call.combine() instanceof Combine.Stages);
    this.program = admitted.program(job.id());
  }

  private static long nameBytes(JobSpec spec) {
    long bytes = 0;
    for (int i = 0; i < spec.inputs().size(); i++) {
      bytes += spec.inputs().get(i).key().value().length() + spec.labels().get(i).length();
    }
    return bytes;
  }

  boolean runsCommands() {
    return program.program().startsProcesses();
  }

  boolean usesVolunteers() {
    return program.options().volunteers().wanted();
  }

  /// The workers that may get a piece of the present stage.
  List<WorkerLoad> admitted(Piece piece, List<WorkerLoad> among) {
    TaskId task = new TaskId(run.stage().stage(), piece.task());
    return usesVolunteers()
        ? among.stream().filter(worker -> checks.admits(task, worker.offer)).toList()
        : among;
  }

  List<LiveAttempt> attemptsOf(int task) {
    return attempts.getOrDefault(task, List.of());
  }

  List<LiveAttempt> allAttempts() {
    return attempts.values().stream().flatMap(List::stream).toList();
  }

  /// The nodes that hold a piece of the present stage. What a later stage reads is its own matter.
  Set<NodeId> holders(Piece piece) {
    return run.stage().stage() == 0 ? locality.holders(piece) : Set.of();
  }

  /// How many more workers may end with a task. Those that have it now count as ended, unless they
  /// were silent before they got it.
  int deathsLeft(int task) {
    int left = run.rule().deaths() - run.stage().history(task).deaths();
    for (LiveAttempt attempt : attemptsOf(task)) {
      left -= attempt.blamed || !attempt.worker.suspect ? 1 : 0;
    }
    return left;
  }

  /// Whether the answer is complete, but a part of it may be about to be lost.
  boolean outputInDoubt(WorkerPool pool, long now) {
    if (!run.publishing() || run.cancelled()) {
      return false;
    }
    Set<NodeId> nodes = pool.inDoubt(now);
    return !nodes.isEmpty()
        && run.stage().results().stream()
            .anyMatch(result -> locality.locations().onlyOn(nodes, result));
  }

  /// What a worker is told of a piece of the present stage.
  TaskOrder order(AttemptId attempt, Piece piece) {
    TaskId task = new TaskId(run.stage().stage(), piece.task());
    if (run.reducing()) {
      return reductionOrder(attempt, task);
    }
    boolean first = task.stage() == 0;
    boolean ofAnswer = answers && !run.wentBack();
    return new TaskOrder(
        attempt,
        program,
        task,
        run.stage().attempt(piece.task()),
        piece.offset(),
        piece.lengthBytes(),
        first ? parts(piece) : List.of(),
        ofAnswer ? Publisher.orderOf(job, piece.task(), false) : Publisher.orderOfStage(job, task),
        OutputBound.of(admitted.spec(), first ? piece.lengthBytes() : layout.totalBytes()),
        ofAnswer && piece.task() == run.stage().tasks() - 1,
        Optional.empty(),
        Bytes.EMPTY);
  }

  private TaskOrder reductionOrder(AttemptId attempt, TaskId task) {
    ReductionInput input =
        new ReductionInput(
            admitted.spec().labels(),
            admitted.contents().sizes(),
            ReductionInput.carries(reduced) ? reduced : List.of());
    return new TaskOrder(
        attempt,
        program,
        task,
        run.stage().attempt(0),
        0,
        0,
        List.of(),
        Publisher.orderOf(job, reduced.size(), true),
        Long.MAX_VALUE,
        true,
        Optional.of(input),
        Bytes.EMPTY);
  }

  private List<InputPart> parts(Piece piece) {
    List<InputPart> parts = new ArrayList<>();
    for (Segment segment : layout.segments(piece)) {
      int input = segment.input();
      parts.add(
          new InputPart(
              input,
              segment.label(),
              admitted.spec().inputs().get(input),
              admitted.contents().kept(input),
              segment.offset(),
              segment.lengthBytes()));
    }
    return parts;
  }

  /// Begins the stage whose one task computes the answer from the states of the pieces.
  void beginReduction(List<TaskResult> pieces) {
    reduced = pieces;
    begin(1, true, pieces);
  }

  /// Begins a further stage.
  ///
  /// @param parts results of the stage before
  void begin(Stage next, List<TaskResult> parts) {
    begin(next.tasks(), next.last(), parts);
  }

  void begin(int tasks, boolean lastStage, List<TaskResult> parts) {
    int number = run.stage().stage() + 1;
    List<TaskResult> done = recorded.stream().filter(task -> task.stage() == number).toList();
    Set<Integer> finished = done.stream().map(TaskResult::task).collect(Collectors.toSet());
    long total = parts.stream().mapToLong(part -> part.output().sizeBytes()).sum();
    long share = total / tasks; // for progress alone: what a task reads is its own matter
    List<Piece> rest = new ArrayList<>();
    for (int task = 0; task < tasks; task++) {
      if (!finished.contains(task)) {
        long from = share * task;
        boolean last = task == tasks - 1;
        rest.add(new Piece(task, from, last ? total - from : share));
      }
    }
    answers = lastStage;
    run.begin(number, rest, done);
  }

  /// What a finished task wrote, as content that can be opened.
  Stored sealed(TaskResult result) {
    return Stored.plain(
        result.output().sizeBytes(),
        "",
        new Content.Chunked(result.output()),
        job.sessionKey(),
        Optional.of(job.id()));
  }

  /// The time since this method first saw the job's current revision.
  long quietNanos(long now) {
    if (seenRevision != run.revision()) {
      seenRevision = run.revision();
      seenRevisionNanos = now;
    }
    return now - seenRevisionNanos;
  }
}
