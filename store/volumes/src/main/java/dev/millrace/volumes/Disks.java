package dev.millrace.volumes;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ChunkId;
import dev.millrace.model.DiskId;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.VolumeId;
import dev.millrace.wire.ChunkBatch;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.volume.ChunkSet;
import dev.millrace.wire.volume.VolumeEpoch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All disks of a node, of any sizes, added while they are in use. A volume is on one disk whole; a
/// new one goes to the writable disk with room for most volumes. What goes wrong with one disk
/// stays with its volumes.
public final class Disks implements ChunkStore {
  private final CopyOnWriteArrayList<DiskStore> disks = new CopyOnWriteArrayList<>();
  private final ReentrantLock adding = new ReentrantLock();

  /// The volumes that are being made, each with the end of that.
  private final Map<VolumeId, CompletableFuture<Boolean>> placing = new ConcurrentHashMap<>();

  private final Set<VolumeId> suspect = ConcurrentHashMap.newKeySet();
  private final Set<Path> absent = new ConcurrentSkipListSet<>();

  /// Takes over `first`, in this order. Closes them when it is closed.
  public Disks(List<DiskStore> first) {
    first.forEach(this::add);
  }

  /// Puts a disk into use.
  ///
  /// @throws MillraceException PRECONDITION_FAILED when the disk is in use already, or a volume of
  ///   it that holds chunks on both: one of them is a copy. BUSY when such a volume is being made
  public void add(DiskStore disk) {
    adding.lock();
    try {
      if (placing.keySet().stream().anyMatch(disk::holds)) {
        throw new MillraceException(
            ErrorCode.BUSY,
            "disk %s: one of its volumes is being made on another disk: try again"
                .formatted(disk.path()));
      }
      for (DiskStore other : disks) {
        if (other.id().equals(disk.id())) {
          throw copy(disk, other, "disk " + disk.id());
        }
        for (VolumeUsage volume : disk.volumes()) {
          boolean twice = other.holds(volume.id());
          if (twice && !disk.abandon(volume.id()) && !other.abandon(volume.id())) {
            throw copy(disk, other, "volume " + volume.id());
          }
        }
      }
      disks.add(disk);
      absent.remove(disk.path());
    } finally {
      adding.unlock();
    }
  }

  /// Lists a folder as an absent disk, until it is added or forgotten. Closes the disk that was
  /// open there.
  public void noteAbsent(Path folder) {
    absent.add(folder);
    for (DiskStore disk : disks) {
      if (disk.path().equals(folder) && disks.remove(disk)) {
        disk.volumes().forEach(volume -> disk.forgetVanished(volume.id()));
        disk.close();
      }
    }
  }

  public void forgetAbsent(Path folder) {
    absent.remove(folder);
  }

  private static MillraceException copy(DiskStore disk, DiskStore other, String what) {
    return new MillraceException(
        ErrorCode.PRECONDITION_FAILED,
        "disk %s: %s is on %s too: disconnect one of the two copies"
            .formatted(disk.path(), what, other.path()));
  }

  /// The disks in use.
  public List<DiskStore> disks() {
    return List.copyOf(disks);
  }

  /// The slow disks by their paths, with the time that a call takes. Does not block.
  public Map<String, Duration> slowDisks() {
    Map<String, Duration> slow = new HashMap<>();
    for (DiskStore disk : disks) {
      Stream.of(disk.reads.delay(), disk.writes.delay())
          .filter(CallTimes::isSlow)
          .max(Comparator.naturalOrder())
          .ifPresent(delay -> slow.put(disk.path().toString(), delay));
    }
    return slow;
  }

  /// The disk that has a volume. Empty when there is no such disk, or no other. Does not block.
  public Optional<DiskId> diskOf(VolumeId volume) {
    return Optional.ofNullable(disks.size() > 1 ? holding(volume) : null).map(DiskStore::id);
  }

  /// Returns the disk that has a volume, but refuses a call that would only join others that hang.
  ///
  /// @throws MillraceException UNAVAILABLE
  public Optional<DiskId> diskFor(VolumeId volume, boolean write) {
    DiskStore disk = holding(volume);
    if (disk != null && (write ? disk.writes : disk.reads).hangs()) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE,
          "disk %s: a call has waited for it for %s s: check the disk"
              .formatted(disk.path(), (write ? disk.writes : disk.reads).oldest().toSeconds()));
    }
    return diskOf(volume);
  }

  private @Nullable DiskStore holding(VolumeId volume) {
    for (DiskStore disk : disks) {
      if (disk.holds(volume)) {
        return disk;
      }
    }
    return null;
  }

  @Override
  public void enter(VolumeId volume, VolumeEpoch epoch) {
    DiskStore disk = holding(volume);
    if (disk == null) {
      place(volume, epoch);
    } else {
      disk.enter(volume, epoch);
    }
  }

  /// Makes a volume, unless another call has made it meanwhile. Holds no lock while it waits for a
  /// disk, so that other volumes can be made on the others.
  private void place(VolumeId volume, VolumeEpoch epoch) {
    CompletableFuture<Boolean> own = new CompletableFuture<>();
    for (var other = claim(volume, own); other != null; other = claim(volume, own)) {
      if (!other
          .copy()
          .completeOnTimeout(false, CallTimes.SLOW.toSeconds(), TimeUnit.SECONDS)
          .join()) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE,
            "volume " + volume + ": the disk that makes it is not responding: check the disk");
      }
    }
    try {
      DiskStore there = holding(volume);
      if (there == null) {
        create(volume, epoch);
      } else {
        there.enter(volume, epoch);
      }
    } finally {
      placing.remove(volume);
      own.complete(true);
    }
  }

  /// Returns the earlier claim, if there is one.
  private @Nullable CompletableFuture<Boolean> claim(
      VolumeId volume, CompletableFuture<Boolean> end) {
    adding.lock();
    try {
      return placing.putIfAbsent(volume, end);
    } finally {
      adding.unlock();
    }
  }

  /// Makes a volume on the best disk that takes it.
  private void create(VolumeId volume, VolumeEpoch epoch) {
    List<DiskStore> failed = new ArrayList<>();
    MillraceException failure =
        new MillraceException(
            ErrorCode.READ_ONLY, "disks: none is writable: check the disks, or add one");
    for (DiskStore best = bestDisk(failed); best != null; best = bestDisk(failed)) {
      try {
        best.enter(volume, epoch);
        return;
      } catch (MillraceException e) {
        if (!best.abandon(volume)) {
          throw e;
        }
        failure = e;
        failed.add(best);
      }
    }
    throw failure;
  }

  @Override
  public void append(SealedChunk chunk, long epoch) {
    append(chunk.id().volume(), disk -> disk.append(chunk, epoch));
  }

  @Override
  public void appendAll(ChunkBatch batch, long epoch) {
    append(batch.volume(), disk -> disk.appendAll(batch, epoch));
  }

  private void append(VolumeId volume, Consumer<DiskStore> write) {
    DiskStore disk = receiver(volume);
    try {
      write.accept(disk);
    } catch (MillraceException e) {
      DiskStore roomy = bestDisk(List.of(disk));
      if (e.code() == ErrorCode.DISK_FULL && roomy != null && spare(roomy.info()) > 0) {
        throw new MillraceException(
            ErrorCode.VOLUME_FULL,
            "volume %s: its disk %s is full, %s is not: take another volume"
                .formatted(volume, disk.path(), roomy.path()),
            e);
      }
      throw e;
    }
  }

  private DiskStore receiver(VolumeId volume) {
    DiskStore disk = holding(volume);
    if (disk == null) {
      throw Admission.stale(volume, "is on no disk of this node");
    }
    return disk;
  }

  /// Stores another member's copy of a chunk that is missing or damaged here, and reads it back.
  /// Fails as [#append] does, but never with VOLUME_FULL.
  public void restore(SealedChunk copy, long epoch) {
    receiver(copy.id().volume()).restore(List.of(copy), epoch);
  }

  /// Restores a batch of copies, with one sync for all of them.
  public void restoreAll(ChunkBatch copies, long epoch) {
    receiver(copies.volume()).restore(copies.chunks(), epoch);
  }

  /// The number of chunks in a volume; 0 when it is not here.
  public long chunkCount(VolumeId volume) {
    DiskStore disk = holding(volume);
    return disk == null ? 0 : disk.chunkCount(volume);
  }

  /// The chunks of a volume that a read or a scrub has found damaged.
  public ChunkSet damaged(VolumeId volume) {
    DiskStore disk = holding(volume);
    return disk == null ? ChunkSet.EMPTY : disk.damaged(volume);
  }

  /// Takes over damage that an earlier process has found. A read of a whole chunk clears it.
  public void markDamaged(ChunkId id) {
    DiskStore disk = holding(id.volume());
    if (disk != null) {
      disk.markDamaged(id);
    }
  }

  /// Whether a volume has damage that [#damaged] omits, because the node knows too much of it.
  public boolean hasUnnotedDamage(VolumeId volume) {
    DiskStore disk = holding(volume);
    return disk != null && disk.hasUnnotedDamage(volume);
  }

  /// Takes over [#hasUnnotedDamage] from an earlier process. A scrub of the volume clears it.
  public void markUnnotedDamage(VolumeId volume) {
    disks.forEach(disk -> disk.markUnnotedDamage(volume));
  }

  /// How much of the heap that volumes may take is in use. At 100, new volumes are refused.
  public int volumeHeapPercent() {
    return disks.stream().mapToInt(DiskStore::volumeHeapPercent).max().orElse(0);
  }

  /// Whether a chunk is here, and not known to be damaged. Reads it while [#hasUnnotedDamage].
  public boolean isIntact(ChunkId id) {
    DiskStore disk = holding(id.volume());
    return disk != null && disk.isIntact(id);
  }

  @Override
  public void drop(VolumeId volume, long epoch) {
    for (DiskStore disk : disks) {
      if (disk.holds(volume) || !disk.writes.hangs()) {
        disk.drop(volume, epoch);
      }
    }
  }

  private @Nullable DiskStore bestDisk(List<DiskStore> but) {
    return disks.stream()
        .filter(disk -> !but.contains(disk) && disk.info().writable())
        .max(
            Comparator.comparing((DiskStore disk) -> !CallTimes.isSlow(disk.writes.delay()))
                .thenComparingLong(Disks::furtherVolumes)
                .thenComparing(disk -> disk.usage().volumes(), Comparator.reverseOrder()))
        .orElse(null);
  }

  /// How many full volumes would still fit. Where that is the same, the disk with fewer volumes is
  /// better: those just opened have not taken their space yet.
  private static long furtherVolumes(DiskStore disk) {
    return Math.floorDiv(spare(disk.info()), disk.volumeBytes());
  }

  private static long spare(DiskInfo disk) {
    return disk.freeBytes() - disk.headRoomBytes();
  }

  private DiskStore find(ChunkId id) {
    DiskStore disk = holding(id.volume());
    if (disk == null) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_KEY,
          "chunk " + id + ": its volume is on no disk of this node: look on another node");
    }
    return disk;
  }

  @Override
  public int read(ChunkId id, int firstFrame, int frameCount, byte[] target) {
    try {
      return find(id).read(id, firstFrame, frameCount, target);
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.CORRUPT_DATA) {
        suspect.add(id.volume());
      }
      throw e;
    }
  }

  /// The volumes in which reads have met damage since the last call.
  public List<VolumeId> takeSuspect() {
    return List.copyOf(suspect).stream().filter(suspect::remove).toList();
  }

  @Override
  public Optional<ChunkInfo> stat(ChunkId id) {
    DiskStore disk = holding(id.volume());
    return disk == null ? Optional.empty() : disk.stat(id);
  }

  @Override
  public boolean contains(ChunkId id) {
    DiskStore disk = holding(id.volume());
    return disk != null && disk.contains(id);
  }

  @Override
  public void delete(ChunkId id) {
    DiskStore disk = holding(id.volume());
    if (disk != null) {
      disk.delete(id);
    }
  }

  @Override
  public List<VolumeUsage> volumes() {
    return disks.stream()
        .flatMap(disk -> disk.volumes().stream())
        .sorted(Comparator.comparing(VolumeUsage::id))
        .toList();
  }

  @Override
  public List<ChunkId> chunks(VolumeId volume, @Nullable ChunkId after, int limit) {
    DiskStore disk = holding(volume);
    return disk == null ? List.of() : disk.chunks(volume, after, limit);
  }

  @Override
  public List<ChunkId> chunks(@Nullable ChunkId after, int limit) {
    return DiskStore.list(disks, after, limit);
  }

  @Override
  public ScrubReport scrub(VolumeId volume, ScrubThrottle throttle, ChunkRepair repair) {
    DiskStore disk = holding(volume);
    return disk == null ? ScrubReport.NOTHING : disk.scrub(volume, throttle, repair);
  }

  @Override
  public CompactionReport compact() {
    return compact(() -> {});
  }

  /// Like [#compact()], and calls `progress` after each volume.
  public CompactionReport compact(Runnable progress) {
    CompactionReport report = CompactionReport.NOTHING;
    for (DiskStore disk : disks) {
      report = report.plus(disk.compact(progress));
    }
    return report;
  }

  @Override
  public StoreUsage usage() {
    StoreUsage sum = new StoreUsage(List.of(), 0, 0, 0, 0, 0, 0, 0);
    for (DiskStore disk : disks) {
      sum = sum.plus(disk.usage());
    }
    List<DiskInfo> missing = absent.stream().map(it -> DiskInfo.absentAt(it.toString())).toList();
    return sum.plus(new StoreUsage(missing, 0, 0, 0, 0, 0, 0, 0));
  }

  @Override
  public void close() {
    disks.forEach(DiskStore::close);
  }
}
