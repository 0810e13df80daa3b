package dev.millrace.sandbox.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Waits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.cgroup.Cgroup;
import dev.millrace.sandbox.os.CleanupSteps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A pool of prestarted shells that wait inside new cgroups, ready to start the next sandboxed
/// programs. When a process joins a cgroup, the kernel synchronizes with all CPUs. That takes up to
/// ten milliseconds, which is as long as all the other steps of starting a program. The next
/// program's shell is therefore started while the current program runs. No shell is started before
/// the first program. Thread-safe.
final class WarmShells implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WarmShells.class);
  private static final Path ROOT = Path.of("/");

  private final SandboxResources resources;
  private final Path shell;
  private final int maxWaiting;

  @GuardedBy("this")
  private final Deque<Shell> ready = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean filling;

  @GuardedBy("this")
  private boolean closed;

  /// @param shell the shell's executable
  /// @param maxWaiting the number of shells that may wait at the same time. One shell is enough for
  ///   every two programs that the worker can run at once
  WarmShells(SandboxResources resources, Path shell, int maxWaiting) {
    this.resources = resources;
    this.shell = shell;
    this.maxWaiting = maxWaiting;
  }

  /// A shell that waits to be told which command to execute (see [StartScript]). It is used once.
  ///
  /// @param cleanup stops the shell, and releases everything that belongs to it
  record Shell(Process process, Cgroup cgroup, StartScript.Files files, CleanupSteps cleanup) {
    /// Makes the shell execute `command` with the limits of `request`. It writes the script that
    /// the shell is to run (its *orders*), and then sends the line for which the shell is waiting.
    ///
    /// @param options the options for bubblewrap, the sandboxing tool that `command` starts
    /// @param inputs further files, which the command receives as open file descriptors
    void execute(SandboxRequest request, byte[] options, List<Path> inputs, List<String> command)
        throws IOException {
      cgroup.limit(request.limits());
      Files.write(files.options(), options);
      Files.writeString(files.orders(), StartScript.orders(files, request, inputs, command));
      process.getOutputStream().write(StartScript.GO.getBytes(StandardCharsets.US_ASCII));
      process.getOutputStream().flush();
    }
  }

  Path shell() {
    return shell;
  }

  /// Returns a waiting shell, or starts one if none is ready. The pool is refilled in the
  /// background.
  Shell take() {
    Shell taken = poll();
    startRefill();
    return taken == null ? startShell() : taken;
  }

  private synchronized @Nullable Shell poll() {
    Shell shell = ready.poll();
    while (shell != null && !shell.process().isAlive()) {
      shell.cleanup().run(); // someone killed it
      shell = ready.poll();
    }
    return shell;
  }

  private Shell startShell() {
    return resources.prepare((name, cgroup, cleanup) -> {
      StartScript.Files files =
          new StartScript.Files(
              resources.attemptFile(name, ".sh"),
              resources.attemptFile(name, ".status"),
              resources.attemptFile(name, ".options"),
              resources.seccompFilterFile());
      cleanup.deleteLater(files.orders());
      cleanup.deleteLater(files.status());
      cleanup.deleteLater(files.options());
      Process process =
          resources
              .starter()
              .start(
                  StartScript.waitingCommand(shell, cgroup.procsFiles(), files.orders()),
                  Map.of(),
                  ROOT);
      cleanup.add(() -> kill(process));
      return new Shell(process, cgroup, files, cleanup);
    });
  }

  private static void kill(Process process) {
    process.destroyForcibly();
    // Wait for the shell to exit, because only then can its cgroup be removed.
    Waits.uninterrupted(process::waitFor);
  }

  private synchronized void startRefill() {
    if (!filling && !closed && ready.size() < maxWaiting) {
      filling = true;
      Thread.ofVirtual().name("sandbox-warm").start(this::refill);
    }
  }

  private void refill() {
    try {
      while (continueFilling()) {
        add(startShell());
      }
    } catch (RuntimeException e) {
      // The next call to `take` starts its own shell, and reports what is wrong.
      LOG.warn("event=no-warm-shell reason=\"{}\"", e.getMessage());
      stopFilling();
    }
  }

  private synchronized boolean continueFilling() {
    filling = !closed && ready.size() < maxWaiting;
    notifyAll();
    return filling;
  }

  private synchronized void stopFilling() {
    filling = false;
    notifyAll();
  }

  private synchronized void add(Shell shell) {
    ready.add(shell);
  }

  /// Waits until the background thread has stopped refilling the pool.
  private synchronized void awaitRefillEnd() throws InterruptedException {
    while (filling) {
      wait();
    }
  }

  /// Ends all waiting shells.
  @Override
  public synchronized void close() {
    closed = true;
    // Wait for the background thread, so that no shell is started after closing.
    Waits.uninterrupted(this::awaitRefillEnd);
    ready.forEach(shell -> shell.cleanup().run());
    ready.clear();
  }
}
