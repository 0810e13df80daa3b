package dev.millrace.net.task;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.model.task.WorkerDirective;
import dev.millrace.wire.task.WorkerEvent;
import dev.millrace.wire.task.WorkerRequest;
import dev.millrace.wire.task.WorkerStatus;
import java.util.List;
import java.util.Optional;

/// A thread-safe, blocking wrapper around a [BalancerSession], which sequences the job scheduler's
/// messages to one node with workers. It calls no other code while it holds its lock.
final class BlockingSession {
  @GuardedBy("this")
  private final BalancerSession state;

  /// Whether requests are held back, as they are at first and while the node is lost or joining.
  @GuardedBy("this")
  private boolean paused = true;

  @GuardedBy("this")
  private boolean closed;

  BlockingSession(BalancerSession state) {
    this.state = state;
  }

  synchronized void add(WorkerDirective directive) {
    state.add(directive);
    notifyAll();
  }

  /// Pauses or resumes the sending of requests.
  synchronized void pause(boolean pause) {
    paused = pause;
    notifyAll();
  }

  /// Waits until a poll may be sent and returns it, or returns empty after a close.
  synchronized Optional<WorkerRequest> awaitPoll() throws InterruptedException {
    while (paused && !closed) {
      wait();
    }
    return closed ? Optional.empty() : Optional.of(state.poll());
  }

  /// Waits for the next batch and returns it, or returns empty after a close.
  synchronized Optional<WorkerRequest> awaitBatch() throws InterruptedException {
    while ((paused || !state.hasBatch()) && !closed) {
      wait();
    }
    return closed ? Optional.empty() : Optional.of(state.nextBatch());
  }

  synchronized boolean isInSession(WorkerRequest request) {
    return !closed && state.isInSession(request);
  }

  synchronized boolean awaitsAcknowledgement(WorkerRequest batch) {
    return !closed && state.awaitsAcknowledgement(batch);
  }

  synchronized List<WorkerEvent> onResponse(WorkerStatus status) {
    List<WorkerEvent> fresh = state.onResponse(status);
    if (state.hasBatch()) {
      notifyAll();
    }
    return fresh;
  }

  synchronized boolean isLatest(WorkerStatus status) {
    return state.isLatest(status);
  }

  synchronized void restart(long session) {
    state.restart(session);
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
