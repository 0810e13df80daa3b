package dev.millrace.console.admin;

import dev.millrace.console.frame.Formats;
import dev.millrace.model.cluster.ResourceSample;
import java.util.List;

/// The charts that the Machines page shows for each machine. `machines.js` draws them.
public enum ResourcePanel {
  CPU("CPU"),
  MEMORY("Memory"),
  DISK("Disk I/O"),
  NETWORK("Network"),
  TASKS("Running tasks");

  private final String title;

  ResourcePanel(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }

  /// Formats the value of each line in the chart.
  public List<String> describe(ResourceSample sample, Formats formats) {
    return switch (this) {
      case CPU -> List.of(sample.cpuPercent() + "%");
      case MEMORY ->
          List.of(
              formats.size(sample.memoryUsedBytes())
                  + " (%s%%)"
                      .formatted(
                          100 * sample.memoryUsedBytes() / Math.max(1, sample.memoryTotalBytes())));
      case DISK ->
          List.of(
              formats.size(sample.disk().inBytesPerSecond()) + "/s read",
              formats.size(sample.disk().outBytesPerSecond()) + "/s write");
      case NETWORK ->
          List.of(
              formats.size(sample.network().inBytesPerSecond()) + "/s in",
              formats.size(sample.network().outBytesPerSecond()) + "/s out");
      case TASKS -> List.of(formats.number(sample.runningTasks()));
    };
  }
}
