package dev.millrace.model.task;

import java.util.concurrent.TimeUnit;

/// What one or more task attempts have used.
///
/// @param cpuMicros their total CPU time
/// @param peakMemoryBytes the most memory that any one of their commands used. It is 0 if none was
///   measured, as for built-in programs, which share the memory of their node
public record ResourceUsage(long cpuMicros, long peakMemoryBytes) {
  public static final ResourceUsage NONE = new ResourceUsage(0, 0);

  public ResourceUsage plus(ResourceUsage other) {
    return new ResourceUsage(
        cpuMicros + other.cpuMicros, Math.max(peakMemoryBytes, other.peakMemoryBytes));
  }

  public long cpuMillis() {
    return TimeUnit.MICROSECONDS.toMillis(cpuMicros);
  }

  /// Whether anything was measured.
  public boolean isKnown() {
    return cpuMicros > 0 || peakMemoryBytes > 0;
  }
}
