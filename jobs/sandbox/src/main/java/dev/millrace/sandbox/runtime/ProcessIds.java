package dev.millrace.sandbox.runtime;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.sandbox.os.CleanupSteps;
import dev.millrace.sandbox.os.Libc;
import dev.millrace.sandbox.os.PeekableInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives each bubblewrap sandbox that runs a job's command its own range of process ids. Every PID
/// namespace counts from 1, so programs that seed a generator with the time and `getpid()` would
/// repeat each other's random numbers.
///
/// Only the owner of a namespace may set its next id, and no process inside has that capability. So
/// `nsenter` sets the id from outside, before any program runs in the sandbox. Thread-safe.
final class ProcessIds {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessIds.class);

  /// The step from one sandbox's first id to the next one's, as a 32-bit fraction of the id range.
  /// It is the fractional part of the golden ratio, whose multiples are evenly spread however many
  /// there are. Consecutive ids wouldn't work, because many programs compute their seed as the id
  /// plus the time, and such sums would collide.
  private static final int GOLDEN_STEP = 0x9E37_79B9;

  /// The upper bounds for a sandbox's first id, under the two usual values of `kernel.pid_max`.
  /// They are tried in order.
  private static final List<Long> RANGES = List.of(4_000_000L, 30_000L);

  /// Tries each argument as the namespace's last used id, and stops at the first one that the
  /// kernel accepts. The kernel refuses an id above `kernel.pid_max`.
  private static final String SCRIPT =
      "for id; do echo $id > /proc/sys/kernel/ns_last_pid && break; done";

  private final SandboxResources resources;
  private final Path shell;
  private final AtomicInteger position = new AtomicInteger(new SecureRandom().nextInt());
  private final AtomicBoolean warned = new AtomicBoolean();

  ProcessIds(SandboxResources resources, Path shell) {
    this.resources = resources;
    this.shell = shell;
  }

  /// Sets the next id in a sandbox. A failure is logged once, and the sandbox can still be used.
  ///
  /// @param firstProcess the folder in `/proc` of the sandbox's only process
  void setNextPid(Path firstProcess) {
    CleanupSteps descriptors = new CleanupSteps();
    try {
      Process nsenter =
          resources.starter().start(command(firstProcess, descriptors), Map.of(), Path.of("/"));
      Waits.uninterrupted(nsenter::waitFor);
      if (nsenter.exitValue() != 0) {
        throw new IOException(new PeekableInput(nsenter.getErrorStream()).head().strip());
      }
    } catch (IOException | MillraceException e) {
      if (!warned.getAndSet(true)) {
        LOG.warn(
            "event=process-ids-repeat reason=\"{}\"",
            Text.printable(String.valueOf(e.getMessage())));
      }
    } finally {
      descriptors.run();
    }
  }

  private List<String> command(Path firstProcess, CleanupSteps descriptors) throws IOException {
    Path nsenter =
        resources.facts().tool("nsenter").orElseThrow(() -> new IOException("nsenter is missing"));
    int namespace = Libc.open(firstProcess.resolve("ns/pid"));
    Path pid = path(namespace, descriptors);
    if (Files.isSameFile(pid, Path.of("/proc/self/ns/pid"))) {
      throw new IOException("the sandbox has no PID namespace");
    }
    List<String> words = new ArrayList<>(List.of(nsenter.toString(), "--pid=" + pid));
    if (!resources.facts().runsAsRoot()) {
      words.add("--user=" + path(Libc.openOwningUserNamespace(namespace), descriptors));
      words.add("--preserve-credentials");
    }
    words.addAll(List.of(shell.toString(), "-c", SCRIPT, "sh"));
    // `fraction / 2^32` is between 0 and 1. Scale it to each range, and add 2 to stay above the id
    // of the sandbox's first process: one half gives the arguments 2000002 and 15002.
    long fraction = Integer.toUnsignedLong(position.addAndGet(GOLDEN_STEP));
    RANGES.forEach(range -> words.add(Long.toString(2 + ((fraction * range) >>> Integer.SIZE))));
    return words;
  }

  /// Returns the `/proc` path through which `nsenter` can open one of this process's descriptors,
  /// and registers the descriptor to be closed.
  private static Path path(int descriptor, CleanupSteps descriptors) throws IOException {
    if (descriptor < 0) {
      throw new IOException("the sandbox's namespaces can't be opened");
    }
    descriptors.add(() -> Libc.close(descriptor));
    return Path.of("/proc/self").toRealPath().resolve("fd/" + descriptor);
  }
}
