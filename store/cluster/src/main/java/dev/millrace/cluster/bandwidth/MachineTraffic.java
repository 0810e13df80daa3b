package dev.millrace.cluster.bandwidth;

/// The bytes that all programs of this machine have exchanged with other machines.
public record MachineTraffic(long receivedBytes, long sentBytes) {
  /// Returns the bytes transferred since an earlier reading, in the busier direction.
  long since(MachineTraffic earlier) {
    return Math.max(receivedBytes - earlier.receivedBytes, sentBytes - earlier.sentBytes);
  }
}
