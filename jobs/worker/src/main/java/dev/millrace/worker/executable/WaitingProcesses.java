package dev.millrace.worker.executable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Waits;
import dev.millrace.program.Subprocess;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.worker.view.EmptyInputs;
import dev.millrace.worker.view.RunFiles;
import dev.millrace.worker.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A pool of prestarted processes that wait in their sandboxes for a task, so that the task doesn't
/// have to wait for a process to start. Once the pool is enabled, when a task's sandboxed
/// [Subprocess] ends, [#prestart] starts an equivalent one, and the next task gets it from [#take].
/// A waiting process has seen no user data, and serves only one task. Thread-safe.
///
/// The sandbox's time limit also runs while a process waits. It is therefore restarted
/// periodically, and again when the process is taken.
public final class WaitingProcesses implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WaitingProcesses.class);

  /// The pool is small because no job has reserved memory for its processes.
  static final int MAX_WAITING = 2;

  /// An unused process is stopped after this many calls of [#removeIdle]. A background task calls
  /// that method every five minutes, so this is about an hour.
  static final int MAX_IDLE_ROUNDS = 12;

  /// The properties of a process that are fixed when it starts. A waiting process can serve any
  /// task whose process has the same shape.
  ///
  /// @param process the process without its inputs
  private record Shape(Subprocess process, boolean hasInputs) {
    static Shape of(Subprocess process) {
      return new Shape(
          new Subprocess(process.command(), process.files(), Map.of(), process.limits()),
          !process.inputs().isEmpty());
    }
  }

  /// A prestarted process in the pool.
  ///
  /// @param inputs the process's input folder, which is still empty; absent if it takes no inputs
  /// @param round the value of [#rounds] when the process was started
  private record Waiting(
      Shape shape, StartedProcess started, Optional<EmptyInputs> inputs, long round) {}

  private final Sandbox sandbox;

  /// Creates the folders through which a process sees stored files as local ones.
  private final Views views;

  /// The waiting processes, oldest first.
  @GuardedBy("this")
  private final List<Waiting> waiting = new ArrayList<>();

  @GuardedBy("this")
  private boolean enabled;

  /// Whether a background thread is starting a process. Only one is started at a time.
  @GuardedBy("this")
  private boolean starting;

  /// The number of calls of `removeIdle` so far.
  @GuardedBy("this")
  private long rounds;

  /// Creates an empty pool. No process starts until [#enable] is called.
  public WaitingProcesses(Sandbox sandbox, Views views) {
    this.sandbox = sandbox;
    this.views = views;
  }

  /// Enables prestarting, which pays off on a long-running node. It would only slow down a
  /// command-line invocation that runs a single query.
  public synchronized void enable() {
    enabled = true;
  }

  /// Takes a matching process from the pool, gives it its inputs, and restarts its time limit. If
  /// the limit can't be restarted, the process has already ended, and is discarded.
  Optional<StartedProcess> take(Subprocess process) {
    Shape shape = Shape.of(process);
    for (Waiting one : remove(other -> other.shape().equals(shape))) {
      try {
        if (one.started().running().restartTimeLimit()) {
          one.inputs().ifPresent(inputs -> inputs.fill(process.inputs()));
          return Optional.of(one.started());
        }
      } catch (RuntimeException e) {
        one.started().close();
        throw e;
      }
      one.started().close();
      LOG.info("event=waiting-process-ended");
    }
    return Optional.empty();
  }

  /// Starts an equivalent process in the background, unless one is already waiting or a start is in
  /// progress.
  synchronized void prestart(Subprocess process) {
    Shape shape = Shape.of(process);
    if (enabled && !starting && waiting.stream().noneMatch(one -> one.shape().equals(shape))) {
      starting = true;
      Thread.ofVirtual().name("waiting-process").start(() -> start(shape));
    }
  }

  /// Starts a process and adds it to the pool. If the process needs inputs, it gets an empty input
  /// folder, which `take` fills later. Nothing is started if such a folder can't be prepared.
  private void start(Shape shape) {
    try {
      Optional<EmptyInputs> inputs =
          shape.hasInputs() ? views.prepareEmptyInputs() : Optional.empty();
      if (inputs.isPresent() == shape.hasInputs()) {
        RunFiles inputFiles = inputs.map(EmptyInputs::files).orElseGet(RunFiles::new);
        add(
                shape,
                StartedProcess.start(
                    sandbox, shape.process(), /* unsandboxed= */ false, inputFiles),
                inputs)
            .ifPresent(oldest -> oldest.started().close());
      }
    } catch (RuntimeException e) {
      // The next task starts its own process, and reports what is wrong.
      LOG.warn("event=no-waiting-process reason=\"{}\"", e.getMessage());
    } finally {
      endStart();
    }
  }

  /// Adds a process to the pool, and returns the oldest if it has to be evicted.
  private synchronized Optional<Waiting> add(
      Shape shape, StartedProcess started, Optional<EmptyInputs> inputs) {
    waiting.add(new Waiting(shape, started, inputs, rounds));
    return waiting.size() > MAX_WAITING ? Optional.of(waiting.removeFirst()) : Optional.empty();
  }

  private synchronized void endStart() {
    starting = false;
    notifyAll();
  }

  /// Removes and returns the selected processes. First waits for any start in progress, which takes
  /// milliseconds.
  private synchronized List<Waiting> remove(Predicate<Waiting> selected) {
    Waits.uninterrupted(this::awaitStart);
    List<Waiting> removed = waiting.stream().filter(selected).toList();
    waiting.removeAll(removed);
    return removed;
  }

  private synchronized void awaitStart() throws InterruptedException {
    while (starting) {
      wait();
    }
  }

  /// Stops the processes that have been unused for too long, and restarts the time limits of the
  /// others.
  public void removeIdle() {
    long round = nextRound();
    // `restartTimeLimit` returns false if the process has already ended, so it is removed too.
    remove(one ->
            round - one.round() >= MAX_IDLE_ROUNDS || !one.started().running().restartTimeLimit())
        .forEach(one -> one.started().close());
  }

  private synchronized long nextRound() {
    Waits.uninterrupted(this::awaitStart);
    return ++rounds;
  }

  /// Ends all waiting processes, and starts no more.
  @Override
  public void close() {
    synchronized (this) {
      enabled = false;
    }
    remove(_ -> true).forEach(one -> one.started().close());
  }
}
