package dev.millrace.volumes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ChunkId;
import dev.millrace.model.ClusterId;
import dev.millrace.model.DiskId;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeId;
import dev.millrace.model.VolumeId;
import dev.millrace.wire.ChunkBatch;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.volume.ChunkSet;
import dev.millrace.wire.volume.Mandate;
import dev.millrace.wire.volume.VolumeEpoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The chunks of one disk: a folder with an identity file, a lock and a folder for each volume.
///
/// ```
/// disk                      identity: dev.millrace.wire.volume.DiskIdentity
/// lock                      held while the store is open
/// mandate                   its cluster and newest leader: dev.millrace.wire.volume.Mandate
/// volumes/<id>/<n>.seg      segment files: dev.millrace.wire.volume.RecordCodec
/// volumes/<id>/index        the index at the last close
/// volumes/<id>/epoch        which writes it takes: dev.millrace.wire.volume.VolumeEpoch
/// ```
public final class DiskStore implements ChunkStore {
  private static final Logger LOG = LoggerFactory.getLogger(DiskStore.class);

  final CallTimes reads;
  final CallTimes writes;
  private final DiskFolder folder;
  private final VolumeContext context;
  private final ExecutorService syncs;
  private final AutoCloseable folderLock;
  private final ConcurrentSkipListMap<VolumeId, DiskVolume> volumes = new ConcurrentSkipListMap<>();
  private final ReentrantLock creating = new ReentrantLock();
  private final List<Damage> damage = new ArrayList<>();
  private volatile boolean closed;
  private volatile boolean vanished;

  @GuardedBy("this")
  private @Nullable Mandate mandate;

  private DiskStore(
      DiskFolder folder,
      StoreOptions options,
      IdSource ids,
      Clock clock,
      AutoCloseable folderLock) {
    this.folder = folder;
    this.folderLock = folderLock;
    this.reads = new CallTimes(Clock.system());
    this.writes = new CallTimes(Clock.system());
    this.syncs =
        // house: reused between syncs; at most one thread a segment, and they have names
        Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("volume-sync-", 0).factory());
    this.context =
        new VolumeContext(
            folder.io(),
            folder.identity().disk(),
            options,
            new FreeSpace(folder.io(), folder.path(), options, clock),
            new RecordFile(new BufferPool()),
            ids,
            syncs);
  }

  /// Opens the disk in `path`; an empty or missing folder becomes a new disk of `owner` first.
  ///
  /// @throws MillraceException ACCESS_DENIED when it belongs to another node, HOME_VERSION when
  ///   another version of Millrace wrote it, HOME_IN_USE when it is open already, CORRUPT_DATA when
  ///   its identity is damaged, INVALID_ARGUMENT when the folder holds something else
  public static DiskStore openOrCreate(
      Path path, NodeId owner, StoreOptions options, IdSource ids, Clock clock) {
    return open(new RealDisk(), path, owner, options, ids, clock, true);
  }

  /// As [#openOrCreate], for a disk that must be there: a folder without one (a disk that isn't
  /// mounted) is NO_SUCH_FILE.
  public static DiskStore open(
      Path path, NodeId owner, StoreOptions options, IdSource ids, Clock clock) {
    return open(new RealDisk(), path, owner, options, ids, clock, false);
  }

  static DiskStore open(
      DiskIo io,
      Path path,
      NodeId owner,
      StoreOptions options,
      IdSource ids,
      Clock clock,
      boolean create) {
    DiskFolder.Opened opened = DiskFolder.open(io, path, owner, ids, create);
    DiskStore store = new DiskStore(opened.folder(), options, ids, clock, opened.lock());
    boolean done = false;
    try {
      store.openVolumes();
      done = true;
      return store;
    } finally {
      if (!done) {
        store.close();
      }
    }
  }

  private void openVolumes() {
    boolean clean = true;
    for (VolumeId id : folder.volumeIds()) {
      DiskVolume volume = new DiskVolume(id, folder.volumePath(id), context);
      volumes.put(id, volume);
      VolumeOpening opening = new VolumeOpening(volume);
      damage.addAll(opening.open());
      clean &= opening.clean();
    }
    if (!clean || volumes.isEmpty()) {
      String failure = folder.syncNames();
      if (!failure.isEmpty()) {
        volumes.values().forEach(volume -> volume.turnReadOnly(failure));
      }
    }
  }

  public DiskId id() {
    return context.disk();
  }

  public Path path() {
    return folder.path();
  }

  /// What was found damaged when the store was opened: beside chunks also headers and tombstones.
  public List<Damage> damageAtOpen() {
    return List.copyOf(damage);
  }

  /// Notes that the disk belongs to a cluster, and the mandate of a leader, durably. A disk that
  /// can't be written, or hangs, keeps it in memory: its chunks must still be counted and copied.
  ///
  /// @return the newer of this mandate and the one that the disk had
  /// @throws MillraceException ACCESS_DENIED when it belongs to another cluster
  public synchronized Mandate obey(ClusterId cluster, Mandate offered) {
    Mandate known = mandate != null ? mandate : folder.mandate(cluster).orElse(null);
    if (known == null || known.isOlderThan(offered)) {
      if (!writes.hangs()) {
        folder.keep(cluster, offered);
      }
      known = offered;
    }
    mandate = known;
    return known;
  }

  /// Checks that the disk's folder is still there. If not, the disk gets no more volumes.
  public void checkPresence() {
    if (!vanished && !folder.isPresent()) {
      vanished = true;
      LOG.error("event=disk-vanished path={}", path());
    }
  }

  /// Forgets the chunks of a volume whose files were deleted while they were open. Such files can
  /// still be read and written, but they are no copy.
  ///
  /// @return whether any had vanished
  public boolean forgetVanished(VolumeId id) {
    DiskVolume volume = volumes.get(id);
    if (volume == null || hasItsFiles(volume)) {
      return false;
    }
    creating.lock();
    try {
      if (closed || !volumes.remove(id, volume)) {
        return false;
      }
      LOG.warn("event=volume-files-vanished volume={} folder={}", id, volume.folder);
      volume.discard();
      if (context.io().exists(volume.folder)) {
        DiskVolume rest = new DiskVolume(id, volume.folder, context);
        new VolumeOpening(rest).open();
        volumes.put(id, rest);
      }
      return true;
    } finally {
      creating.unlock();
    }
  }

  private boolean hasItsFiles(DiskVolume volume) {
    if (!context.io().exists(volume.folder)) {
      return false;
    }
    if (!volume.maintenance.tryLock()) {
      return true; // A compaction deletes files on purpose.
    }
    try {
      return volume.figures.read().files().stream().allMatch(context.io()::exists);
    } finally {
      volume.maintenance.unlock();
    }
  }

  ChunkSet damaged(VolumeId id) {
    DiskVolume volume = volumes.get(id);
    return volume == null
        ? ChunkSet.EMPTY
        : ChunkSet.of(volume.damagedLocals().stream().mapToLong(Long::longValue));
  }

  /// Whether the disk has this volume.
  public boolean holds(VolumeId volume) {
    return volumes.containsKey(volume);
  }

  @Override
  public void enter(VolumeId id, VolumeEpoch epoch) {
    checkOpen();
    DiskVolume volume = volumes.get(id);
    writes.run(() -> (volume == null ? create(id) : volume).admission().enter(epoch));
  }

  @Override
  public void append(SealedChunk chunk, long epoch) {
    DiskVolume volume = receiver(chunk);
    writes.run(() -> volume.append(List.of(chunk), epoch, volumeBytes()));
  }

  @Override
  public void appendAll(ChunkBatch batch, long epoch) {
    DiskVolume volume = receiver(batch.chunks().getFirst());
    writes.run(() -> volume.append(batch.chunks(), epoch, volumeBytes()));
  }

  void restore(SealedChunk copy, long epoch) {
    DiskVolume volume = receiver(copy);
    volume.admission().check(epoch);
    if (volume.damagedLocals().contains(copy.id().local())) {
      volume.delete(copy.id());
    }
    // The members of a full volume differ in their orphans, so a copy of all may be larger.
    writes.run(() -> volume.append(List.of(copy), epoch, Long.MAX_VALUE));
    volume.reader().checkSame(copy);
  }

  private DiskVolume receiver(SealedChunk chunk) {
    checkOpen();
    DiskVolume volume = volumeOf(chunk.id());
    if (volume == null) {
      throw Admission.stale(chunk.id().volume(), "is not on disk " + folder.path());
    }
    return volume;
  }

  private DiskVolume create(VolumeId id) {
    creating.lock();
    try {
      checkOpen();
      DiskVolume there = volumes.get(id);
      if (there != null) {
        return there;
      }
      if (!folder.isPresent()) {
        throw new MillraceException(
            ErrorCode.READ_ONLY,
            "disk " + path() + ": it has vanished: mount it, then restart the node");
      }
      folder.createVolume(id);
      DiskVolume volume = new DiskVolume(id, folder.volumePath(id), context);
      volumes.put(id, volume);
      return volume;
    } finally {
      creating.unlock();
    }
  }

  /// Forgets a volume that holds nothing, so that another disk can take it.
  ///
  /// @return false when it holds something
  boolean abandon(VolumeId id) {
    creating.lock();
    try {
      DiskVolume volume = volumes.get(id);
      if (volume == null) {
        return true;
      }
      boolean abandoned = volume.abandon();
      if (abandoned) {
        volumes.remove(id);
      }
      return abandoned;
    } finally {
      creating.unlock();
    }
  }

  @Override
  public void drop(VolumeId id, long epoch) {
    creating.lock();
    try {
      checkOpen();
      DiskVolume volume = volumes.get(id);
      if (volume != null) {
        volume.admission().enter(new VolumeEpoch(epoch, false));
        volumes.remove(id);
        volume.discard();
      }
      folder.removeVolume(id);
    } finally {
      creating.unlock();
    }
  }

  @Override
  public int read(ChunkId id, int firstFrame, int frameCount, byte[] target) {
    VolumeReader reader = find(id).reader();
    return reads.measure(() -> reader.read(id, firstFrame, frameCount, target));
  }

  private DiskVolume find(ChunkId id) {
    checkOpen();
    DiskVolume volume = volumeOf(id);
    if (volume == null) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_KEY,
          "chunk " + id + ": its volume isn't on disk " + folder.path() + ": look on another node");
    }
    return volume;
  }

  private @Nullable DiskVolume volumeOf(ChunkId id) {
    Check.that(!id.inline(), "chunk %s is inline", id);
    return volumes.get(id.volume());
  }

  @Override
  public Optional<ChunkInfo> stat(ChunkId id) {
    checkOpen();
    DiskVolume volume = volumeOf(id);
    return volume == null ? Optional.empty() : volume.reader().stat(id);
  }

  @Override
  public boolean contains(ChunkId id) {
    checkOpen();
    DiskVolume volume = volumeOf(id);
    return volume != null && volume.contains(id);
  }

  @Override
  public void delete(ChunkId id) {
    checkOpen();
    DiskVolume volume = volumeOf(id);
    if (volume != null) {
      writes.run(() -> volume.delete(id));
    }
  }

  /// The size from which on a volume takes no more chunks.
  long volumeBytes() {
    return context.options().volumeBytes();
  }

  @Override
  public List<VolumeUsage> volumes() {
    return volumes.values().stream().map(DiskVolume::usage).toList();
  }

  @Override
  public List<ChunkId> chunks(VolumeId id, @Nullable ChunkId after, int limit) {
    checkOpen();
    DiskVolume volume = volumes.get(id);
    return volume == null ? List.of() : volume.reader().chunks(after, limit);
  }

  @Override
  public List<ChunkId> chunks(@Nullable ChunkId after, int limit) {
    checkOpen();
    List<ChunkId> page = new ArrayList<>();
    for (DiskVolume volume : (after == null ? volumes : volumes.tailMap(after.volume())).values()) {
      ChunkId from = after != null && after.volume().equals(volume.id) ? after : null;
      page.addAll(volume.reader().chunks(from, limit - page.size()));
      if (page.size() == limit) {
        break;
      }
    }
    return page;
  }

  @Override
  public ScrubReport scrub(VolumeId id, ScrubPace pace, ChunkRepair repair) {
    checkOpen();
    DiskVolume volume = volumes.get(id);
    return volume == null
        ? new ScrubReport(0, 0, List.of(), 0)
        : new Scrub(volume, pace, repair).run();
  }

  @Override
  public CompactionReport compact() {
    checkOpen();
    CompactionReport report = CompactionReport.NOTHING;
    for (DiskVolume volume : volumes.values()) {
      report = report.plus(new Compaction(volume).run());
    }
    return report;
  }

  /// The disk's figures.
  public DiskInfo info() {
    if (vanished) {
      return new DiskInfo(id(), path().toString(), 0, 0, 0, false);
    }
    boolean writable =
        volumes.isEmpty() || volumes.values().stream().anyMatch(DiskVolume::writable);
    try {
      DiskIo.Space space = context.space().sample();
      return new DiskInfo(
          id(),
          path().toString(),
          space.capacityBytes(),
          space.usableBytes(),
          context.options().headRoomOf(space.capacityBytes()),
          writable && !closed);
    } catch (MillraceException e) {
      LOG.warn("event=disk-unmeasured path={} reason=\"{}\"", path(), e.getMessage());
      return new DiskInfo(id(), path().toString(), 0, 0, 0, false);
    }
  }

  @Override
  public StoreUsage usage() {
    long chunks = 0;
    long live = 0;
    long garbage = 0;
    long damagedChunks = 0;
    long appends = 0;
    long syncCount = 0;
    for (DiskVolume volume : volumes.values()) {
      VolumeFigures.Figures figures = volume.figures.read();
      VolumeUsage usage = figures.usage();
      chunks += usage.chunks();
      live += usage.liveBytes();
      garbage += usage.garbageBytes();
      damagedChunks += usage.damagedChunks();
      appends += volume.appends();
      syncCount += figures.syncs();
    }
    return new StoreUsage(
        List.of(info()), volumes.size(), chunks, live, garbage, damagedChunks, appends, syncCount);
  }

  private void checkOpen() {
    if (closed) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "disk " + folder.path() + ": closed: open the store again");
    }
  }

  @Override
  public void close() {
    creating.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      new TreeMap<>(volumes).values().forEach(DiskVolume::close);
      syncs.shutdown();
      folderLock.close();
    } catch (IOException e) {
      LOG.info("event=unlock-failed path={} reason=\"{}\"", folder.path(), IoFailure.text(e));
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      LOG.info("event=unlock-failed path={} reason=\"{}\"", folder.path(), e.getMessage());
    } finally {
      creating.unlock();
    }
  }
}
