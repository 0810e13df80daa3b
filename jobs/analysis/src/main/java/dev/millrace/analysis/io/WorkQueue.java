package dev.millrace.analysis.io;

import dev.millrace.base.Waits;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds the units of work (*pieces*) that a task has submitted through [OrderedWork], until the
/// task's own thread or a helper thread runs them. Helper threads borrow the worker's idle task
/// slots. Thread-safe.
final class WorkQueue {
  /// How long a helper thread waits for a piece before it releases its slot.
  private static final int IDLE_MILLIS = 5;

  private static final int MAX_PIECES = 64;

  private final BlockingDeque<FutureTask<?>> waiting = new LinkedBlockingDeque<>(MAX_PIECES);
  private final Consumer<BooleanSupplier> helperRequester;

  WorkQueue(Consumer<BooleanSupplier> helperRequester) {
    this.helperRequester = helperRequester;
  }

  /// Adds a piece, and asks the worker for an idle slot on which to run it.
  ///
  /// @param urgent whether to put the piece at the front of the queue, because the next piece in
  ///   its sequence can't start until it has finished
  void add(FutureTask<?> piece, boolean urgent) {
    if (urgent) {
      waiting.addFirst(piece);
    } else {
      waiting.addLast(piece);
    }
    helperRequester.accept(this::assist);
  }

  /// Runs one piece on a helper thread. The worker calls this repeatedly until it returns false,
  /// which means that no piece was waiting.
  private boolean assist() {
    try {
      return run(waiting.poll(IDLE_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static boolean run(@Nullable FutureTask<?> piece) {
    if (piece != null) {
      piece.run();
    }
    return piece != null;
  }

  /// Runs a piece to completion. If another thread has already taken it, runs other pieces until it
  /// is done.
  void complete(FutureTask<?> piece) {
    if (waiting.remove(piece)) {
      piece.run();
    }
    while (!piece.isDone()) {
      if (!run(waiting.poll())) {
        var _ = Waits.forEnd(piece); // The piece retains its exception for the caller.
      }
    }
  }
}
