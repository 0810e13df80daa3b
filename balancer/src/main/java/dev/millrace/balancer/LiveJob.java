package dev.millrace.balancer;

import dev.millrace.balancer.JobAdmission.Admitted;
import dev.millrace.balancer.plan.PieceSizes;
import dev.millrace.base.Bytes;
import dev.millrace.model.Content;
import dev.millrace.model.Job;
import dev.millrace.model.JobSpec;
import dev.millrace.model.Stored;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.InputPart;
import dev.millrace.model.task.JobProgram;
import dev.millrace.model.task.ReductionInput;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.InputLayout;
import dev.millrace.program.Piece;
import dev.millrace.program.Segment;
import dev.millrace.program.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.stream.Collectors;

/// A job that this balancer runs. What changes of it is a part of the [JobTable].
final class LiveJob {
  /// As it was when it began to run here.
  final Job job;

  final JobRun run;
  final Admitted admitted;
  final Call call;
  final InputLayout layout;

  /// Text of its program.
  final long programBytes;

  /// About how much text its inputs' names and labels have.
  final long nameBytes;

  /// When it began to run here.
  final long beganNanos;

  /// Signalled whenever the job changes.
  final Condition changed;

  /// What its pieces were cut by.
  PieceSizes sizes;

  private final JobProgram program;

  /// Recorded results of stages that have not begun since the node started.
  private final List<TaskResult> recorded;

  /// Whether what the tasks of the present stage write is the answer.
  private boolean answers;

  /// The results of all pieces, once their reduction has begun.
  private List<TaskResult> reduced = List.of();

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
    this.changed = changed;
    this.sizes = sizes;
    this.recorded = List.copyOf(recorded);
    this.answers = !(call.combine() instanceof Combine.Stages);
    this.program =
        new JobProgram(
            job.id(),
            admitted.spec().program(),
            admitted.digest(),
            admitted.spec().options(),
            layout.inputs());
  }

  private static long nameBytes(JobSpec spec) {
    long bytes = 0;
    for (int i = 0; i < spec.inputs().size(); i++) {
      bytes += spec.inputs().get(i).key().value().length() + spec.labels().get(i).length();
    }
    return bytes;
  }

  /// What the worker is told of a piece that waits.
  TaskOrder order(AttemptId attempt, Piece piece) {
    TaskId task = new TaskId(run.stage().stage(), piece.task());
    if (run.reducing()) {
      return reductionOrder(attempt, task);
    }
    boolean first = task.stage() == 0;
    return new TaskOrder(
        attempt,
        program,
        task,
        run.stage().attempt(piece.task()),
        piece.offset(),
        piece.lengthBytes(),
        first ? parts(piece) : List.of(),
        answers ? Publisher.orderOf(job, piece.task(), false) : Publisher.orderOfStage(job, task),
        OutputBound.of(admitted.spec(), first ? piece.lengthBytes() : layout.totalBytes()),
        answers && piece.task() == run.stage().tasks() - 1);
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

  private void begin(int tasks, boolean lastStage, List<TaskResult> parts) {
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
    return new Stored(
        result.output().sizeBytes(),
        "",
        new Content.Chunked(result.output()),
        job.sessionKey(),
        Map.of(),
        Optional.of(job.id()));
  }
}
