package dev.millrace.analysis.io;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Lets one task run small units of work (*pieces*) in parallel on the worker's idle task slots,
/// and delivers their results in order. Only the task's thread may call it.
///
/// The task's thread runs any piece that no other thread has taken. A result is delivered once a
/// fixed number of later pieces have been added, however early it was ready. The task therefore
/// behaves the same with any number of slots, and even a failure is always thrown at the same
/// point.
public final class OrderedWork<T> implements AutoCloseable {
  /// Receives results on the task's thread.
  public interface Sink<T> {
    void accept(T result) throws IOException;
  }

  private final WorkQueue queue;
  private final int maxPending;
  private final Sink<T> sink;
  private final Deque<FutureTask<T>> pending = new ArrayDeque<>();

  OrderedWork(WorkQueue queue, int maxPending, Sink<T> sink) {
    this.queue = queue;
    this.maxPending = maxPending;
    this.sink = sink;
  }

  public void add(Callable<T> piece) throws IOException {
    if (pending.size() == maxPending) {
      deliverOldestResult();
    }
    pending.add(new FutureTask<>(piece));
    // With one piece at a time, the next has to wait for this one, so it is queued as urgent.
    queue.add(pending.getLast(), maxPending == 1);
  }

  /// Waits for all remaining pieces and delivers their results.
  public void finish() throws IOException {
    while (!pending.isEmpty()) {
      deliverOldestResult();
    }
  }

  private void deliverOldestResult() throws IOException {
    FutureTask<T> piece = pending.remove();
    queue.complete(piece);
    if (piece.state() == Future.State.FAILED) {
      switch (piece.exceptionNow()) {
        case IOException e -> throw e;
        case RuntimeException e -> throw e;
        case Error e -> throw e;
        case Throwable e -> throw new IllegalStateException("bug: a piece has failed", e);
      }
    }
    sink.accept(piece.resultNow());
  }

  /// Waits for all pending pieces, so that no other thread is still using their data when this
  /// returns.
  @Override
  public void close() {
    pending.forEach(queue::complete);
  }
}
