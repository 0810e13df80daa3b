package dev.millrace.monitor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.MillraceException;
import dev.millrace.model.cluster.ProcessTable;
import dev.millrace.model.cluster.ProcessTable.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supervises one node process for a monitor, and restarts it when it exits. The node is identified
/// by its data directory (home). A node that is already running is adopted, so nodes keep running
/// while their monitor is replaced. Thread-safe.
final class WatchedNode {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedNode.class);

  private final Path home;
  private final ProcessOutputLog output;
  private final Supplier<ProcessHandle> starter;

  @GuardedBy("this")
  private final RestartPolicy policy = new RestartPolicy();

  @GuardedBy("this")
  private boolean restartEnabled;

  @GuardedBy("this")
  private @Nullable ProcessHandle process;

  @GuardedBy("this")
  private int starts;

  @GuardedBy("this")
  private String lastExitReason = "";

  /// Creates the supervisor of one node.
  ///
  /// @param starter starts a new node process
  /// @param restartEnabled false to only adopt running processes, and never start one
  WatchedNode(Path home, Supplier<ProcessHandle> starter, boolean restartEnabled) {
    this.home = home;
    this.output = new ProcessOutputLog(home);
    this.starter = starter;
    this.restartEnabled = restartEnabled;
  }

  Path home() {
    return home;
  }

  /// Checks whether the process has exited, or starts a new one if a start is due.
  synchronized void step(long nowNanos) {
    if (process == null) {
      try {
        adoptOrStart(nowNanos);
      } catch (MillraceException e) {
        handleExit(nowNanos, String.valueOf(e.getMessage()));
      }
      return;
    }
    if (Processes.isRunning(process)) {
      policy.recordStillRunning(nowNanos);
    } else {
      handleExit(nowNanos, "last line " + output.lastLine());
    }
    output.truncateIfTooLarge();
  }

  @GuardedBy("this")
  private void adoptOrStart(long nowNanos) {
    // A running node is a `millrace up` process that holds the lock on its home.
    Optional<ProcessHandle> running = Processes.findLockHolder(home, "up");
    if (running.isPresent() || (restartEnabled && policy.isRestartDue(nowNanos))) {
      process = running.orElseGet(starter);
      starts++;
      policy.recordStart(nowNanos);
      LOG.info(
          "event=node-watched home={} pid={} adopted={}", home, process.pid(), running.isPresent());
    }
  }

  @GuardedBy("this")
  private void handleExit(long nowNanos, String reason) {
    process = null;
    lastExitReason = reason;
    Duration pause = policy.recordExit(nowNanos);
    ProcessTable.Entry entry = entry();
    if (entry.state() == State.LOOPING) {
      LOG.error(
          "event=crash-loop home={} pause-seconds={} reason=\"{}\"",
          home,
          pause.toSeconds(),
          entry.note());
    } else {
      LOG.warn(
          "event=node-ended home={} restart={} pause-seconds={} reason=\"{}\"",
          home,
          restartEnabled,
          pause.toSeconds(),
          reason);
    }
  }

  /// Returns this node's entry in the monitor's report to the leader. It has the process ID (0 if
  /// there is no process) and the number of restarts, which doesn't include the first start.
  synchronized ProcessTable.Entry entry() {
    Optional<String> loop = policy.crashLoopMessage();
    if (restartEnabled && loop.isPresent()) {
      return entry(State.LOOPING, loop.get() + ": " + lastExitReason);
    }
    return process != null
        ? entry(State.RUNNING, "")
        : entry(restartEnabled ? State.WAITING : State.DOWN, lastExitReason);
  }

  @GuardedBy("this")
  private ProcessTable.Entry entry(State state, String note) {
    return new ProcessTable.Entry(
        home.toString(), state, process == null ? 0 : process.pid(), Math.max(0, starts - 1), note);
  }

  /// Disables further restarts.
  ///
  /// @return the process that the caller must stop
  synchronized Optional<ProcessHandle> release() {
    restartEnabled = false;
    return Optional.ofNullable(process);
  }
}
