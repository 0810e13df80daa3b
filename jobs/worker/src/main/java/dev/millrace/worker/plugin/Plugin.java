package dev.millrace.worker.plugin;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of one loaded plug-in that the guarding wrappers share: its class loader, threads,
/// timeouts and count of abandoned calls. Thread-safe.
///
/// A call is *abandoned* if it was told to stop but didn't end in time. Java can't kill a thread,
/// so the call keeps running, and no one waits for it. See [PluginInvocation].
final class Plugin {
  private static final Logger LOG = LoggerFactory.getLogger(Plugin.class);

  /// Once this many abandoned calls are still running, the plug-in is no longer called. Each of
  /// them consumes CPU time or memory.
  static final int MAX_ABANDONED_CALLS = 4;

  private static final long IDLE_SECONDS = 10;
  private static final String REMEDY = "report it to the plug-in's author";

  private final String jar;
  private final ClassLoader loader;
  private final Timeouts timeouts;
  private final Executor threads;
  private final AtomicInteger abandonedCalls = new AtomicInteger();

  /// How long a node waits for a plug-in.
  ///
  /// @param responseNanos the time allowed for calls that precede any work, such as constructing an
  ///   instruction or getting its name or call
  /// @param stopNanos the time allowed for stopping work that is no longer needed. It is less than
  ///   the time that a job waits for its tasks to stop
  record Timeouts(long responseNanos, long stopNanos) {
    static final Timeouts DEFAULT = new Timeouts(10_000_000_000L, 1_000_000_000L);
  }

  /// @param jar the file name of the plug-in's jar
  Plugin(String jar, ClassLoader loader, Timeouts timeouts) {
    this.jar = jar;
    this.loader = loader;
    this.timeouts = timeouts;
    this.threads =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE, // Each call has a waiting caller or counts as abandoned.
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform()
                .daemon()
                .inheritInheritableThreadLocals(false)
                .name("plugin-" + jar + "-", 0)
                .factory());
  }

  /// Begins a call at once, on a platform thread that runs only this plug-in.
  void execute(Runnable call) {
    threads.execute(call);
  }

  String jar() {
    return jar;
  }

  ClassLoader loader() {
    return loader;
  }

  Timeouts timeouts() {
    return timeouts;
  }

  /// Returns the error that the user sees when the plug-in breaks a rule.
  ///
  /// @param instruction the instruction whose code ran, or empty if none has been loaded yet
  MillraceException failure(String instruction, String what, @Nullable Throwable cause) {
    return new MillraceException(
        ErrorCode.PLUGIN_FAILED, subject(instruction) + ": " + what + ": " + REMEDY, cause);
  }

  private String subject(String instruction) {
    return instruction.isEmpty()
        ? "plug-in " + jar
        : "instruction '" + instruction + "' of plug-in " + jar;
  }

  /// Rejects a new call while too many abandoned calls are still running.
  void requireFewAbandonedCalls(String instruction) {
    int count = abandonedCalls.get();
    if (count >= MAX_ABANDONED_CALLS) {
      throw new MillraceException(
          ErrorCode.PLUGIN_FAILED,
          "%s: %s of its calls were stopped and never ended: restart the node, and %s"
              .formatted(subject(instruction), count, REMEDY));
    }
  }

  void callAbandoned(String instruction, String step, @Nullable Thread thread) {
    int count = abandonedCalls.incrementAndGet();
    LOG.error(
        "event=plugin-left-behind plugin={} instruction={} step={} thread={} count={} reason=\"it was stopped and doesn't end: it may keep a processor busy until the node is restarted\"",
        jar,
        instruction,
        step,
        thread == null ? "none" : thread.getName(),
        count);
  }

  void abandonedCallEnded(String instruction, String step) {
    abandonedCalls.decrementAndGet();
    LOG.info(
        "event=plugin-ended-after-all plugin={} instruction={} step={}", jar, instruction, step);
  }
}
