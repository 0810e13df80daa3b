package dev.millrace.model.cluster;

import java.util.Locale;

/// The status of a monitor, as the leader sees it.
///
/// @param machine the `machine` label of the monitor's nodes, which also serves as its name
/// @param host the address of its nodes
/// @param table the monitor's latest report
public record MonitorStatus(String machine, String host, State state, ProcessTable table) {
  /// A monitor's state, as derived from its lease.
  public enum State {
    RUNNING,
    /// The monitor does not report, and a sibling may restart it.
    SILENT,
    /// A sibling has the right to restart it.
    RESTARTING,
    /// The monitor was stopped on purpose, and no sibling restarts it.
    STOPPED;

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
