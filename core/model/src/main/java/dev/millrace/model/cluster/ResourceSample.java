package dev.millrace.model.cluster;

/// A machine's resource use, by all its programs. CPU use and rates are averages over the few
/// seconds before the sample.
///
/// @param timeMillis by that machine's clock
/// @param cpuPercent from 0 to 100, where 100 means that all cores are busy
/// @param memoryUsedBytes excluding caches that the kernel can reclaim
/// @param runningTasks the job tasks that the node has started and not finished
public record ResourceSample(
    long timeMillis,
    int cpuPercent,
    long memoryUsedBytes,
    long memoryTotalBytes,
    IoRate disk,
    IoRate network,
    int runningTasks) {
  /// Throughput. Input is read from disk or received, and output is written or sent.
  public record IoRate(long inBytesPerSecond, long outBytesPerSecond) {}
}
