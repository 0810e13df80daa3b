package dev.millrace.worker.plugin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.plugin.InstructionException;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One call into a plug-in's code, which can be abandoned if the plug-in hangs.
///
/// A call that processes a task's input runs on the task's own thread ([#runOnTaskThread]). Other
/// calls, such as parsing options or combining results, have no task or can't check for
/// cancellation, so they run on one of the plug-in's threads ([#runOnPluginThread]).
///
/// Apart from logging and its cached objects, the plug-in reaches Millrace only through *requests*,
/// such as reading or writing, which go through [#serveRequest].
///
/// A call normally runs until it ends. If it is cancelled, or one of its requests fails, the call
/// is *stopped*: all further requests fail with the same error, and the result is ignored. If a
/// stopped call doesn't end within a second, it is *left behind* (abandoned). Its code may continue
/// to run, and may still end later. But its requests are no longer served, so another thread can
/// clean up after it.
///
/// @param <T> the type that the plug-in returns
final class PluginInvocation<T> {
  private static final Logger LOG = LoggerFactory.getLogger(PluginInvocation.class);
  private static final long POLL_NANOS = 50_000_000L;

  /// The maximum length of an error message supplied by a plug-in.
  private static final int MESSAGE_CHARS = 2000;

  /// The number of stack frames that must be free before Millrace serves a plug-in's request, so
  /// that a deeply recursing plug-in can't make the stack overflow inside Millrace's own code.
  /// `requireStack` tests this by recursing that deep. The frames amount to at least 32 KiB, even
  /// after JIT compilation.
  private static final int FREE_FRAMES = 4096;

  /// The plug-in's code.
  interface Body<T> {
    T run() throws Exception;
  }

  /// An operation that Millrace performs for the plug-in. It throws if the work is no longer
  /// wanted.
  interface Request {
    void serve() throws IOException;
  }

  private sealed interface End<T> {}

  private record Returned<T>(T value) implements End<T> {}

  private record Threw<T>(Exception what) implements End<T> {}

  private final Plugin plugin;
  private final String instruction;
  private final String step;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicReference<@Nullable Exception> stopReason = new AtomicReference<>();

  /// Held while a request is being served. It is fair, so that a busy writer can't starve the
  /// periodic checks.
  private final ReentrantLock lock = new ReentrantLock(/* fair= */ true);

  @GuardedBy("lock")
  private boolean abandoned;

  /// How the plug-in's code ended. An exception is stored as a copy (`PluginFailure.copyOf`). If
  /// even making that copy fails, the initial value remains, and reports an unknown failure.
  private volatile End<T> end = new Threw<>(PluginFailure.unknown());

  /// The thread that is running the plug-in's code, or null before and after the call.
  private volatile @Nullable Thread thread;

  /// Runs once if the call is stopped before it has ended.
  private volatile Runnable onStop = () -> {};

  /// @param instruction the instruction's name, or empty if that isn't known yet
  /// @param step what the plug-in is asked to do, for messages
  PluginInvocation(Plugin plugin, String instruction, String step) {
    this.plugin = plugin;
    this.instruction = instruction;
    this.step = step;
  }

  /// Runs `body` on the current thread, which must be the thread of `task`. If the call is left
  /// behind, the task is failed without waiting for it.
  ///
  /// @throws MillraceException BAD_INPUT if the plug-in threw an `InstructionException`, or
  ///   PLUGIN_FAILED for anything else that the plug-in threw
  /// @throws IOException if a request failed with it. A request's unchecked exceptions are rethrown
  ///   too
  T runOnTaskThread(Body<T> body, TaskContext task) throws IOException {
    plugin.requireFewAbandonedCalls(instruction);
    // This thread will be inside the plug-in's code, so another one must watch a stopped call. If
    // the call doesn't end in time, that thread fails the task.
    onStop =
        () ->
            Thread.ofVirtual()
                .name("plugin-stop")
                .start(() -> awaitStop(() -> task.giveUp(stopFailure())));
    task.whenCancelled(this::stop);
    execute(body);
    return result();
  }

  /// Runs `body` on one of the plug-in's threads, and waits for it to end.
  ///
  /// @param periodicCheck a check that is run 20 times a second while waiting
  /// @throws IOException as for [#runOnTaskThread]
  T runOnPluginThread(Body<T> body, Request periodicCheck) throws IOException {
    plugin.requireFewAbandonedCalls(instruction);
    plugin.execute(() -> execute(body));
    while (stopReason.get() == null && !awaitEnd(POLL_NANOS)) {
      serve(periodicCheck);
    }
    // The call has either ended, in which case this returns at once, or been stopped.
    awaitStop(/* cleanUp= */ () -> {});
    return result();
  }

  /// Runs `body` like [#runOnPluginThread], but fails if the plug-in doesn't respond within its
  /// time limit.
  ///
  /// @throws MillraceException as for [#runOnTaskThread]
  T runWithTimeout(Body<T> body) {
    long limitNanos = plugin.timeouts().responseNanos();
    // The periodic check runs every `POLL_NANOS`, so it can add up the time waited.
    long[] waited = {0};
    try {
      return runOnPluginThread(
          body,
          () -> {
            waited[0] += POLL_NANOS;
            if (waited[0] > limitNanos) {
              throw failure("no answer in " + limitNanos / 1_000_000L + " ms");
            }
          });
    } catch (IOException e) {
      throw new IllegalStateException("bug: nothing was read or written", e);
    }
  }

  /// Waits for the call to end, and returns whether it has. An interrupt stops the call.
  private boolean awaitEnd(long mostNanos) {
    try {
      return ended.await(mostNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stop(
          new MillraceException(
              ErrorCode.INTERRUPTED, step + ": waiting was interrupted: try again", e));
      return false;
    }
  }

  /// Waits briefly for a stopped call to end, and otherwise leaves it behind. A slow request isn't
  /// the plug-in's fault, so the wait restarts as long as `lock` is held, which means that a
  /// request is being served.
  ///
  /// @param cleanUp runs if the call is left behind, before the call's thread can continue
  private void awaitStop(Runnable cleanUp) {
    do {
      if (awaitEnd(plugin.timeouts().stopNanos())) {
        return;
      }
    } while (lock.isLocked());
    lock.lock();
    try {
      abandoned = ended.getCount() > 0;
      if (abandoned) {
        plugin.callAbandoned(instruction, step, thread);
        cleanUp.run();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns the plug-in's value, or throws. The reason for stopping the call takes precedence over
  /// whatever the plug-in returned or threw.
  private T result() throws IOException {
    switch (stopReason.get()) {
      case null -> {}
      case IOException failure -> throw failure;
      case RuntimeException failure -> throw failure;
      case Exception other -> throw new IllegalStateException("bug: stopped by " + other, other);
    }
    return switch (end) {
      case Returned<T> returned -> returned.value();
      case Threw<T>(MillraceException failure) -> throw failure;
      case Threw<T>(Exception thrown) -> {
        MillraceException failure =
            plugin.failure(
                instruction,
                step + ": it threw " + Text.printable(String.valueOf(thrown.getMessage())),
                thrown);
        LOG.warn("event=plugin-failed reason=\"{}\"", failure.getMessage(), thrown);
        throw failure;
      }
    };
  }

  /// Stops serving the plug-in, and does not wait. Any thread may call this.
  private void stop(Exception why) {
    if (stopReason.compareAndSet(null, why) && ended.getCount() > 0) {
      onStop.run();
    }
  }

  private void execute(Body<T> body) {
    Thread currentThread = Thread.currentThread();
    ClassLoader before = currentThread.getContextClassLoader();
    currentThread.setContextClassLoader(plugin.loader());
    thread = currentThread;
    try {
      end = new Returned<>(body.run());
    } catch (InstructionException e) {
      end = new Threw<>(refusal(e));
    } catch (MillraceException e) {
      // PLUGIN_FAILED already blames the plug-in. Any other code is treated like an ordinary
      // exception from the plug-in.
      end = new Threw<>(e.code() == ErrorCode.PLUGIN_FAILED ? e : PluginFailure.copyOf(e));
    } catch (Throwable e) {
      end = new Threw<>(PluginFailure.copyOf(e));
    } finally {
      thread = null;
      currentThread.setContextClassLoader(before);
      Thread.interrupted(); // Clear any interrupt that the plug-in set.
      noteEnd();
    }
  }

  /// Converts a plug-in's complaint about the input or the options into a user error.
  private MillraceException refusal(InstructionException failure) {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        instruction + ": " + Text.printable(String.valueOf(failure.getMessage()), MESSAGE_CHARS),
        PluginFailure.copyOf(failure));
  }

  private void noteEnd() {
    lock.lock();
    try {
      ended.countDown();
      if (abandoned) {
        plugin.abandonedCallEnded(instruction, step);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Serves a plug-in's request on the thread of the call. While the request runs, the thread has
  /// Millrace's context class loader and a cleared interrupt flag. Both are restored afterwards.
  ///
  /// @param what a description of the plug-in's action for error messages, such as `it read`
  /// @throws MillraceException if this request or an earlier one failed; CANCELLED if the task was
  ///   cancelled; PLUGIN_FAILED if this isn't the thread of the call
  /// @throws StackOverflowError before anything is done, when the stack is almost full
  void serveRequest(String what, Request request) {
    requireCallThread(what);
    requireStack(FREE_FRAMES);
    Thread currentThread = Thread.currentThread();
    ClassLoader pluginLoader = currentThread.getContextClassLoader();
    currentThread.setContextClassLoader(PluginInvocation.class.getClassLoader());
    boolean interrupted = Thread.interrupted();
    serve(request);
    currentThread.setContextClassLoader(pluginLoader);
    if (interrupted) {
      currentThread.interrupt();
    }
    throwIfStopped();
  }

  private static int requireStack(int frames) {
    return frames == 0 ? 0 : 1 + requireStack(frames - 1);
  }

  /// Runs a request, unless the call was stopped. A failure isn't thrown, but stops the call.
  private void serve(Request request) {
    lock.lock();
    try {
      if (stopReason.get() == null) {
        request.serve();
      }
    } catch (IOException | RuntimeException e) {
      stop(e);
    } catch (Error e) {
      stop(new IllegalStateException(step + ": " + e, e));
    } finally {
      lock.unlock();
    }
  }

  /// Throws if the call was stopped. Any thread may call this.
  void throwIfStopped() {
    if (stopReason.get() != null) {
      throw stopFailure();
    }
  }

  /// Returns the reason why the call was stopped. It is a copy, because the plug-in could modify
  /// it.
  private MillraceException stopFailure() {
    Exception why = stopReason.get();
    if (why instanceof MillraceException failure) {
      return new MillraceException(failure.code(), String.valueOf(failure.getMessage()));
    }
    ErrorCode code = why instanceof IOException ? ErrorCode.IO_ERROR : ErrorCode.BUG;
    return new MillraceException(code, step + ": " + why + ": run the job again");
  }

  /// Whether this is the thread of the call, and the call has not ended.
  boolean isCallThread() {
    return Thread.currentThread().equals(thread);
  }

  /// Throws unless [#isCallThread] is true. The call is then also stopped, because its result would
  /// be missing the effect of the rejected request.
  ///
  /// @param what what the plug-in does, as in `it read`
  void requireCallThread(String what) {
    if (!isCallThread()) {
      MillraceException failure = failure(what + " on a thread of its own, or after its end");
      stop(failure);
      throw failure;
    }
  }

  /// Returns the error for something that the plug-in isn't allowed to do.
  MillraceException failure(String what) {
    return plugin.failure(instruction, step + ": " + what, /* cause= */ null);
  }
}
