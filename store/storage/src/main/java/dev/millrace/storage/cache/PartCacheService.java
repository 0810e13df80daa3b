package dev.millrace.storage.cache;

import dev.millrace.base.Clock;
import dev.millrace.net.ChunkService;
import dev.millrace.net.Registration;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.duty.Duties;
import dev.millrace.net.duty.Duty;
import dev.millrace.net.peer.Procedures;
import dev.millrace.volumes.Disks;
import dev.millrace.wire.access.PartCalls;
import java.io.File;
import java.nio.file.Path;

/// Runs a storage node's [PartCache], which holds extra copies of parts of popular files. This
/// class receives the leader's list of parts to cache, and fetches them in a background task.
/// Thread-safe.
public final class PartCacheService {
  private static final int PERCENT = 100;

  private final Path folder;
  private final Disks disks;
  private final int percent;
  private final PartCache cache;

  /// Creates the cache without starting it.
  ///
  /// @param folder the folder for the cached parts. Its parent must exist
  /// @param percent the percentage of the folder's file system that the cache may use
  public PartCacheService(Path folder, int percent, Disks disks, Clock clock) {
    this.folder = folder;
    this.disks = disks;
    this.percent = percent;
    this.cache = new PartCache(folder, this::capacity, clock);
  }

  /// Starts accepting the leader's orders, and fetching parts from `nodes`.
  public Registration start(StorageNodes nodes, Procedures procedures, Duties duties) {
    return Registration.of(
        procedures.serve(PartCalls.CACHE, (_, parts) -> cache.setWantedParts(parts)),
        duties.start(Duty.PART_CACHE, () -> cache.step(nodes)));
  }

  /// Wraps a chunk service so that its reads fall back to the cache.
  public ChunkService wrap(ChunkService volumes) {
    return new CachingChunks(volumes, cache);
  }

  /// Returns the space available to the cache. It leaves twice the disks' reserved space (headroom)
  /// free, so that the cache is emptied before a write is refused for lack of space.
  private PartCache.Capacity capacity() {
    long reservedBytes =
        disks.disks().stream().mapToLong(disk -> disk.info().headRoomBytes()).max().orElse(0);
    File home = folder.resolveSibling(".").toFile();
    return new PartCache.Capacity(
        home.getTotalSpace() / PERCENT * percent, home.getUsableSpace() - 2 * reservedBytes);
  }
}
