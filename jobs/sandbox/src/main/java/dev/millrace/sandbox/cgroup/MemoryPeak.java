package dev.millrace.sandbox.cgroup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.file.Path;

/// Estimates the most memory that a cgroup has used without its page cache. Thread-safe.
///
/// The kernel's own peak includes the cache, whose size at that moment it doesn't record. So the
/// usage is sampled, and the kernel's peak only reveals a spike between two samples. For example,
/// if the peak rises to 500 MiB between samples with 90 and 100 MiB of cache, the group has used at
/// least 400 MiB.
final class MemoryPeak {
  private final KernelFiles counters;

  @GuardedBy("this")
  private long peakBytes;

  @GuardedBy("this")
  private long lastKernelPeakBytes;

  @GuardedBy("this")
  private long lastCacheBytes;

  MemoryPeak(KernelFiles counters) {
    this.counters = counters;
  }

  /// Takes a sample, and returns the peak so far.
  ///
  /// @param kernelPeak the file with the kernel's peak, which old kernels don't have
  /// @param anonymous the name in `memory.stat` of the memory that no file backs
  synchronized long sample(Path kernelPeak, String anonymous) {
    long kernelPeakBytes = counters.number(kernelPeak);
    if (kernelPeakBytes > 0 && kernelPeakBytes < CgroupFiles.SMALL_USAGE_BYTES) {
      peakBytes = kernelPeakBytes;
      return peakBytes;
    }
    // One read gives figures that belong together, even if this thread is delayed.
    String stat = counters.readOrEmpty(kernelPeak.resolveSibling("memory.stat"));
    long usedBytes = CgroupFiles.parse(stat, anonymous) + CgroupFiles.parse(stat, "shmem");
    long cacheBytes =
        CgroupFiles.parse(stat, "active_file") + CgroupFiles.parse(stat, "inactive_file");
    // If the cache has shrunk, it may have caused the peak before that.
    boolean spiked = kernelPeakBytes > lastKernelPeakBytes && cacheBytes >= lastCacheBytes;
    peakBytes = Math.max(peakBytes, Math.max(usedBytes, spiked ? kernelPeakBytes - cacheBytes : 0));
    lastKernelPeakBytes = kernelPeakBytes;
    lastCacheBytes = cacheBytes;
    return peakBytes;
  }
}
