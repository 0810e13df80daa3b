package dev.millrace.model.cluster;

import java.util.Locale;

/// The status of a monitor, as the leader sees it. A monitor is a supervisor process that restarts
/// one machine's nodes. If it fails, another machine's monitor (a sibling) can restart it.
///
/// @param machine the `machine` label of the monitor's nodes, which also serves as its name
/// @param host the address of its nodes
/// @param table the monitor's latest report
public record MonitorStatus(String machine, String host, State state, ProcessTable table) {
  /// A monitor's state, as derived from its lease.
  public enum State {
    RUNNING,
    /// The monitor has stopped reporting, and a sibling may take over its lease to restart it.
    SILENT,
    /// A sibling holds the lease, which entitles it to restart the monitor.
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
