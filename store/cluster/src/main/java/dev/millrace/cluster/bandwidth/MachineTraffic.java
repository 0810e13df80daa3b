package dev.millrace.cluster.bandwidth;

/// Running totals of the bytes that all programs of this machine have received and sent, on one
/// network interface or on those that a [TrafficCounter] selects. Only the difference between two
/// readings is meaningful.
public record MachineTraffic(long receivedBytes, long sentBytes) {
  /// Returns the bytes transferred since an earlier reading, in the busier direction.
  long since(MachineTraffic earlier) {
    return Math.max(receivedBytes - earlier.receivedBytes, sentBytes - earlier.sentBytes);
  }
}
