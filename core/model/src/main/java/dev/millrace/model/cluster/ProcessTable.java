package dev.millrace.model.cluster;

import dev.millrace.base.Check;
import java.util.List;
import java.util.Locale;

/// The node processes that a monitor supervises. A monitor is a supervisor process that restarts
/// one machine's nodes.
///
/// @param pid the monitor's process id, or 0 if unknown
public record ProcessTable(long pid, List<Entry> processes) {
  /// The maximum number of nodes that one monitor supervises.
  public static final int MOST_PROCESSES = 64;

  /// The table of a monitor that has not reported to the leading master.
  public static final ProcessTable UNKNOWN = new ProcessTable(0, List.of());

  public ProcessTable {
    processes = List.copyOf(processes);
    Check.that(processes.size() <= MOST_PROCESSES, "%d processes", processes.size());
  }

  /// One supervised node process.
  ///
  /// @param home the node's data directory
  /// @param pid 0 if no process is running
  /// @param restarts the number of restarts since the monitor started
  /// @param note how the process last ended, or empty
  public record Entry(String home, State state, long pid, int restarts, String note) {}

  /// The state of a node's process, as its monitor sees it.
  public enum State {
    RUNNING,
    /// The process has exited, and will be restarted after a delay.
    WAITING,
    /// The process keeps exiting. The monitor continues to restart it.
    LOOPING,
    /// The node does not run, and the monitor was told not to start it.
    DOWN;

    /// Reads what [#toString] writes.
    public static State parse(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
