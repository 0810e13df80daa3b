package dev.millrace.cluster.resources;

import dev.millrace.base.ByteUnits;
import dev.millrace.cluster.bandwidth.MachineTraffic;
import dev.millrace.cluster.bandwidth.ProcTable;
import dev.millrace.model.cluster.ResourceSample;
import dev.millrace.model.cluster.ResourceSample.IoRate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One reading of the Linux kernel's counters for CPU, memory, disk and network use. The fields are
/// described in `proc(5)`.
///
/// @param disks the bytes read and written by whole physical disks only, because partitions, RAID
///   and LVM count the same traffic again
record MachineCounters(
    long busyTicks,
    long idleTicks,
    long memoryTotalBytes,
    long memoryAvailableBytes,
    Map<String, DiskBytes> disks,
    MachineTraffic network) {
  private static final int SECTOR_BYTES = 512;

  /// The fields user, nice, system, irq, softirq and steal. Guest time is already part of user.
  private static final List<Integer> BUSY_FIELDS = List.of(1, 2, 3, 6, 7, 8);

  /// The fields idle and iowait.
  private static final List<Integer> IDLE_FIELDS = List.of(4, 5);

  private static final int SECTORS_READ_FIELD = 5;
  private static final int SECTORS_WRITTEN_FIELD = 9;

  record DiskBytes(long read, long written) {}

  /// Reads `proc` and `sys` under `root`. The result is empty on systems that don't have them.
  static Optional<MachineCounters> read(Path root, MachineTraffic network) {
    var cpu = ProcTable.read(root.resolve("proc/stat"), 0, 1);
    // The first rows are MemTotal, MemFree and MemAvailable.
    var memory = ProcTable.read(root.resolve("proc/meminfo"), 0, 3);
    if (cpu.isEmpty() || memory.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new MachineCounters(
            sum(cpu.getFirst(), BUSY_FIELDS),
            sum(cpu.getFirst(), IDLE_FIELDS),
            ProcTable.number(memory.getFirst(), 1) * ByteUnits.KIB,
            ProcTable.number(memory.getLast(), 1) * ByteUnits.KIB,
            readDisks(root),
            network));
  }

  private static long sum(List<String> row, List<Integer> fields) {
    return fields.stream().mapToLong(field -> ProcTable.number(row, field)).sum();
  }

  private static Map<String, DiskBytes> readDisks(Path root) {
    Map<String, DiskBytes> disks = new HashMap<>();
    for (List<String> row : ProcTable.read(root.resolve("proc/diskstats"), 0, Integer.MAX_VALUE)) {
      String name = row.get(2);
      // In sysfs, only a whole disk has a `device` entry. Each path of a multipath NVMe disk has
      // one too, but is excluded because it has no `dev` entry.
      Path folder = root.resolve("sys/block").resolve(name);
      if (Files.exists(folder.resolve("device")) && Files.exists(folder.resolve("dev"))) {
        disks.put(
            name,
            new DiskBytes(
                ProcTable.number(row, SECTORS_READ_FIELD) * SECTOR_BYTES,
                ProcTable.number(row, SECTORS_WRITTEN_FIELD) * SECTOR_BYTES));
      }
    }
    return disks;
  }

  /// Returns the average use since an earlier reading. A counter that was reset adds nothing.
  ResourceSample since(MachineCounters earlier, long elapsedNanos, long timeMillis, int tasks) {
    long busy = Math.max(0, busyTicks - earlier.busyTicks);
    long idle = Math.max(0, idleTicks - earlier.idleTicks);
    long read = 0;
    long written = 0;
    for (var disk : disks.entrySet()) {
      DiskBytes before = earlier.disks.getOrDefault(disk.getKey(), disk.getValue());
      read += Math.max(0, disk.getValue().read - before.read);
      written += Math.max(0, disk.getValue().written - before.written);
    }
    return new ResourceSample(
        timeMillis,
        (int) Math.round(100.0 * busy / Math.max(1, busy + idle)),
        memoryTotalBytes - memoryAvailableBytes,
        memoryTotalBytes,
        rate(read, written, elapsedNanos),
        rate(
            network.receivedBytes() - earlier.network.receivedBytes(),
            network.sentBytes() - earlier.network.sentBytes(),
            elapsedNanos),
        tasks);
  }

  private static IoRate rate(long inBytes, long outBytes, long nanos) {
    return new IoRate(Math.round(inBytes * 1e9 / nanos), Math.round(outBytes * 1e9 / nanos));
  }
}
