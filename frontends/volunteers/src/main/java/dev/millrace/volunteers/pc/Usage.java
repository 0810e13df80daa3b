package dev.millrace.volunteers.pc;

import dev.millrace.base.Clock;
import dev.millrace.base.Platform;
import java.time.Instant;
import java.time.ZoneId;

/// One measurement of this process and its machine. What the system does not tell is 0.
///
/// @param ownCpuNanos the processor time of this process so far
/// @param allCpuNanos that of all processes
/// @param hour of the day, in the machine's time zone
record Usage(long ownCpuNanos, long allCpuNanos, long residentBytes, int hour) {
  static Usage measure(Clock clock) {
    Platform.CpuUsage cpu = Platform.current().cpuUsage();
    return new Usage(
        cpu.processNanos(),
        cpu.machineNanos(),
        Platform.current().residentBytes(),
        Instant.ofEpochMilli(clock.currentMillis()).atZone(ZoneId.systemDefault()).getHour());
  }
}
