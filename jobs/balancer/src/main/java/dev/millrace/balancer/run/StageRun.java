package dev.millrace.balancer.run;

import dev.millrace.balancer.plan.RemainingTimeEstimator.Pace;
import dev.millrace.base.Check;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskOrder.Try;
import dev.millrace.program.Piece;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Tracks the tasks of one stage of a job. Each task processes one *piece*, which is a part of the
/// stage's input. This class also measures the tasks' speed (*pace*), to estimate durations. Each
/// task is in one of these states:
///
/// ```
///             ┌──────── failed, and is tried again ───────┐
///             ▼                                           │
///          waiting ── started ──► running ── finished ──► finished
///                                    └────── failed ────► set aside
/// ```
///
/// A running task may have several attempts (executions on a worker) at once. A finished task
/// returns to waiting if its output is lost. A task that is set aside isn't retried.
///
/// Not thread-safe. Times are nanoseconds of one monotonic clock.
public final class StageRun {
  private static final int PACE_SAMPLES = 64;
  private static final long MIN_RUNNING_SAMPLE_NANOS = 1_000_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /// How long a task may read nothing before it is reported as stalled.
  static final long STALL_NANOS = 60_000_000_000L;

  /// The time that a piece is assumed to take when no speed has been measured.
  private static final long DEFAULT_PIECE_NANOS = 2_000_000_000L;

  private static final long SHORT_PIECE_NANOS = 5 * NANOS_PER_MILLI;

  private static final class Running {
    private final Piece piece;
    private final long startedNanos;
    private long bytesRead;

    /// When `bytesRead` last grew, or when the task started if it has read nothing.
    private long readNanos;

    Running(Piece piece, long startedNanos) {
      this.piece = piece;
      this.startedNanos = startedNanos;
      this.readNanos = startedNanos;
    }
  }

  private final int stage;
  private final long totalBytes;
  private @Nullable TaskResult[] results;
  private final NavigableMap<Integer, Piece> waiting = new TreeMap<>();
  private final Map<Integer, Running> running = new HashMap<>();
  private final Map<Integer, RetryHistory> history = new HashMap<>();

  /// The earliest time at which each failed task may be retried, by task number.
  private final Map<Integer, Long> notBeforeNanos = new HashMap<>();

  /// The results whose outputs were lost after the stage had completed, by task number. Later
  /// stages may have been planned from them, so they are kept for comparison with the recomputed
  /// results.
  private final Map<Integer, TaskResult> lostWhenComplete = new HashMap<>();

  private final Deque<Pace> paces = new ArrayDeque<>();

  /// The pace that the program had in earlier jobs, if it is known.
  private Optional<Pace> earlierJobsPace = Optional.empty();

  /// The sum of `paces`.
  private Pace paceSum = new Pace(0, 0);

  private int finished;
  private int setAside;

  /// The number of tasks before the first unfinished one. See `extendFinishedPrefix`.
  private int finishedPrefixTasks;

  private long finishedBytes;
  private long finishedPrefixOutputBytes;

  /// Creates a stage, some of whose tasks may already be finished.
  ///
  /// @param rest the pieces that still have to run
  /// @param done the results of the finished tasks. Together with `rest`, they make up the whole
  ///   stage
  StageRun(int stage, List<Piece> rest, List<TaskResult> done) {
    this.stage = stage;
    this.results = new TaskResult[rest.size() + done.size()];
    long total = 0;
    for (Piece piece : rest) {
      waiting.put(piece.task(), piece);
      total += piece.lengthBytes();
    }
    for (TaskResult result : done) {
      total += result.inputBytes();
      addResult(result);
    }
    this.totalBytes = total;
    Check.that(waiting.size() == rest.size(), "a task is there twice");
  }

  /// The stage's index in the job, starting at 0.
  public int stage() {
    return stage;
  }

  public int tasks() {
    return results.length;
  }

  int finishedTasks() {
    return finished;
  }

  public int runningTasks() {
    return running.size();
  }

  public int waitingTasks() {
    return waiting.size();
  }

  int setAsideTasks() {
    return setAside;
  }

  long totalBytes() {
    return totalBytes;
  }

  boolean complete() {
    return finished == results.length;
  }

  /// Whether no task is running or waiting.
  boolean idle() {
    return waiting.isEmpty() && running.isEmpty();
  }

  /// Returns the result of a task, if the task exists and is finished.
  public Optional<TaskResult> result(int task) {
    return task < results.length ? Optional.ofNullable(results[task]) : Optional.empty();
  }

  public List<TaskResult> finishedResults() {
    return Arrays.stream(results).filter(Objects::nonNull).toList();
  }

  /// Returns all results. The stage must be complete.
  public List<TaskResult> results() {
    Check.that(complete(), "a result is missing");
    return finishedResults();
  }

  /// Returns the first waiting piece that isn't paused after a failure. Its task remains in the
  /// waiting state until [#started] is called.
  Optional<Piece> next(long now) {
    for (Piece piece : waiting.values()) {
      if (!paused(piece.task(), now)) {
        return Optional.of(piece);
      }
    }
    return Optional.empty();
  }

  /// Returns the waiting pieces, in input order.
  public Collection<Piece> waiting() {
    return waiting.values();
  }

  public boolean waits(Piece piece) {
    return piece.equals(waiting.get(piece.task()));
  }

  /// Whether a task has failed, and it is too early for its next try.
  public boolean paused(int task, long now) {
    return now - notBeforeNanos.getOrDefault(task, now) < 0;
  }

  /// Returns the task's running try or, if the task is waiting, its next try. A `Try` has a number,
  /// starting at 1, and the factor by which the task's resource limits have been raised.
  public Try currentTry(int task) {
    return history(task).currentTry();
  }

  public RetryHistory history(int task) {
    return history.getOrDefault(task, RetryHistory.NONE);
  }

  public void updateHistory(int task, UnaryOperator<RetryHistory> change) {
    history.put(task, change.apply(history(task)));
  }

  void started(int task, long now) {
    Piece piece = waiting.remove(task);
    if (piece == null) {
      throw new IllegalStateException("bug: task " + task + " was not waiting");
    }
    running.put(task, new Running(piece, now));
  }

  /// Records how much of its piece a task has read so far.
  public void read(int task, long bytes, long now) {
    Running reader = running.get(task);
    if (reader != null && bytes > reader.bytesRead) {
      reader.bytesRead = bytes;
      reader.readNanos = now;
    }
  }

  /// Records that a task is no longer running, whatever its outcome.
  public void stopped(int task) {
    Check.that(running.remove(task) != null, "task %d was not running", task);
  }

  void addResult(TaskResult result) {
    Check.that(
        result.task() < results.length && results[result.task()] == null,
        "task %s of %d finished twice",
        result.id(),
        results.length);
    results[result.task()] = result;
    finished++;
    finishedBytes += result.inputBytes();
    extendFinishedPrefix();
  }

  /// Extends the *finished prefix*, which consists of the tasks before the first unfinished one.
  /// For example, if tasks 0, 1 and 3 are finished, the prefix is tasks 0 and 1.
  private void extendFinishedPrefix() {
    for (; finishedPrefixTasks < results.length; finishedPrefixTasks++) {
      TaskResult next = results[finishedPrefixTasks];
      if (next == null) {
        break;
      }
      finishedPrefixOutputBytes += next.output().sizeBytes();
    }
  }

  /// Requeues a stopped task, to be retried no earlier than `notBefore`.
  void waitAgain(Piece piece, long notBefore) {
    waitAgain(piece, TaskAttempt.Cause.RETRY);
    notBeforeNanos.put(piece.task(), notBefore);
  }

  void waitAgain(Piece piece, TaskAttempt.Cause cause) {
    waiting.put(piece.task(), piece);
    updateHistory(piece.task(), before -> before.next(cause));
  }

  /// Requeues a task through no fault of its own. The task's history counts the workers that died
  /// while running it. Its latest worker survived it, so that count is reset to 0.
  private void requeueWithoutBlame(Piece piece, TaskAttempt.Cause cause) {
    updateHistory(piece.task(), before -> before.plusDeaths(-before.deaths()));
    waitAgain(piece, cause);
  }

  /// Requeues all running tasks.
  void interrupt() {
    running.values().forEach(task -> requeueWithoutBlame(task.piece, TaskAttempt.Cause.RETRY));
    running.clear();
  }

  /// Requeues the finished tasks whose outputs are lost.
  ///
  /// @return the lost results
  List<TaskResult> repeat(Predicate<TaskResult> lost, TaskAttempt.Cause cause) {
    // Whether the stage has ever been complete, even if an earlier loss has since reopened it.
    boolean wasComplete = complete() || !lostWhenComplete.isEmpty();
    List<TaskResult> gone = new ArrayList<>();
    for (TaskResult result : results) {
      if (result != null && lost.test(result)) {
        gone.add(result);
        results[result.task()] = null;
        finished--;
        finishedBytes -= result.inputBytes();
        requeueWithoutBlame(
            new Piece(result.task(), result.inputOffset(), result.inputBytes()), cause);
      }
    }
    if (wasComplete) {
      gone.forEach(result -> lostWhenComplete.put(result.task(), result));
    }
    finishedPrefixTasks = 0;
    finishedPrefixOutputBytes = 0;
    extendFinishedPrefix();
    return gone;
  }

  /// Whether a recomputed result differs from the original in a way that could affect how later
  /// stages are planned: in its output size, or in its `state`, a value that is used to combine the
  /// tasks' results. Returns false unless the original was lost after the stage had completed.
  boolean differsFromLostResult(TaskResult result) {
    TaskResult lost = lostWhenComplete.get(result.task());
    return lost != null
        && (!lost.state().equals(result.state())
            || lost.output().sizeBytes() != result.output().sizeBytes());
  }

  /// Counts a stopped task that won't be retried.
  void setAside() {
    setAside++;
  }

  /// Discards the waiting tasks, so that none of them starts.
  void stop() {
    waiting.clear();
  }

  /// Finds the consecutive pieces at the end of the input that have never been started, and returns
  /// the first of them. Only these pieces can be replaced by `recut`.
  Optional<Piece> firstUnstartedPiece() {
    Optional<Piece> first = Optional.empty();
    int expectedTask = results.length - 1;
    // Walk back from the last task until one isn't waiting, or has a history of earlier tries.
    for (Piece piece : waiting.descendingMap().values()) {
      if (piece.task() != expectedTask || history.containsKey(piece.task())) {
        break;
      }
      first = Optional.of(piece);
      expectedTask--;
    }
    return first;
  }

  /// Replaces the never-started pieces at the end of the input.
  ///
  /// @param pieces the new pieces, in order, from the start of [#firstUnstartedPiece] to the end of
  ///   the input
  void recut(List<Piece> pieces) {
    Piece from = firstUnstartedPiece().orElseThrow();
    // The old pieces' bytes minus the new pieces' bytes, which must come to 0.
    long bytes = 0;
    for (Piece piece : waiting.tailMap(from.task(), true).values()) {
      bytes += piece.lengthBytes();
    }
    waiting.tailMap(from.task(), true).clear();
    results = Arrays.copyOf(results, from.task() + pieces.size());
    for (Piece piece : pieces) {
      waiting.put(piece.task(), piece);
      bytes -= piece.lengthBytes();
    }
    Check.that(bytes == 0 && waiting.lastKey() == results.length - 1, "cut to %s", pieces);
  }

  /// Returns the running task that has read nothing for longest, if that is at least `STALL_NANOS`.
  /// A task with nothing left to read hasn't stalled: a command may compute for hours after reading
  /// its input.
  Optional<Stall> stall(long now) {
    return running.entrySet().stream()
        .filter(task -> task.getValue().bytesRead < task.getValue().piece.lengthBytes())
        .map(task -> new Stall(task.getKey(), now - task.getValue().readNanos))
        .filter(stall -> stall.nanos() >= STALL_NANOS)
        .max(Comparator.comparingLong(Stall::nanos));
  }

  /// A running task that has stopped reading its input.
  ///
  /// @param nanos the time since the task last read anything
  record Stall(int task, long nanos) {}

  /// Returns the input bytes that finished and running tasks have read.
  long bytesDone() {
    long bytes = finishedBytes;
    for (Running task : running.values()) {
      bytes += task.bytesRead;
    }
    return Math.min(bytes, totalBytes);
  }

  /// The output size of the finished tasks before the first unfinished one.
  long bytesInOrder() {
    return finishedPrefixOutputBytes;
  }

  /// Sets the pace that earlier jobs had.
  void expect(Pace pace) {
    earlierJobsPace = Optional.of(pace);
  }

  /// Adds a finished task's speed to the sliding window of the last `PACE_SAMPLES` samples.
  void learnPace(TaskResult result) {
    if (result.inputBytes() > 0) {
      Pace oldest = paces.size() == PACE_SAMPLES ? paces.removeFirst() : new Pace(0, 0);
      Pace pace = new Pace(result.inputBytes(), result.elapsedMillis() * NANOS_PER_MILLI);
      paces.add(pace);
      paceSum =
          new Pace(
              paceSum.bytes() + pace.bytes() - oldest.bytes(),
              paceSum.nanos() + pace.nanos() - oldest.nanos());
    }
  }

  /// Whether the speed of at least one of this stage's tasks has been measured.
  public boolean hasMeasuredPace() {
    return !paces.isEmpty();
  }

  /// Whether a piece is expected to take under 5 ms, about as long as exchanging a few messages.
  public boolean isShortPiece(Piece piece) {
    return hasMeasuredPace() && expectedNanos(piece) < SHORT_PIECE_NANOS;
  }

  /// How long a piece takes at this stage's mean pace or, until that is measured, at the pace of
  /// earlier jobs.
  public long expectedNanos(Piece piece) {
    return (hasMeasuredPace() ? Optional.of(paceSum) : earlierJobsPace)
        .map(pace -> pace.nanosFor(piece.lengthBytes()))
        .orElse(DEFAULT_PIECE_NANOS);
  }

  /// Returns the median duration of the most recently finished tasks. The durations of tasks
  /// smaller than `piece` are first scaled up to its size. Call this only if [#hasMeasuredPace] is
  /// true.
  public long medianNanos(Piece piece) {
    return paces.stream()
        .mapToLong(pace -> Math.max(pace.nanos(), pace.nanosFor(piece.lengthBytes())))
        .sorted()
        .toArray()[paces.size() / 2];
  }

  /// Returns the most speed samples that the caller should wait for before it estimates the
  /// remaining time. Each task gives one sample, so a stage of two tasks can never give more than
  /// two. If the speed is known from earlier jobs, that one sample is enough.
  int expectedPaceSamples() {
    return earlierJobsPace.isPresent() ? 1 : results.length;
  }

  /// Returns the speed samples for estimating the remaining time. They come from the most recently
  /// finished tasks, and from tasks that have been running for at least a second. Until there are
  /// `PACE_SAMPLES` finished samples, the pace of earlier jobs is included too.
  List<Pace> paces(long now) {
    List<Pace> all = new ArrayList<>(paces);
    if (all.size() < PACE_SAMPLES) {
      earlierJobsPace.ifPresent(all::add);
    }
    for (Running task : running.values()) {
      long elapsed = now - task.startedNanos;
      // A task that has read everything gives no hint of when it will finish.
      if (elapsed >= MIN_RUNNING_SAMPLE_NANOS
          && task.bytesRead > 0
          && task.bytesRead < task.piece.lengthBytes()) {
        all.add(new Pace(task.bytesRead, elapsed));
      }
    }
    return all;
  }
}
