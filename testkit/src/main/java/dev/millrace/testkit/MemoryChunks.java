package dev.millrace.testkit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ChunkId;
import dev.millrace.model.DiskId;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeId;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.ChunkService;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.VolumeService;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.volume.VolumeEpoch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The chunks and volumes of a node, in memory. Switches make it fail like a disk or a network.
/// Thread-safe.
public final class MemoryChunks implements ChunkService, VolumeService {
  private final NodeId node;
  private final StorageNodes others;
  private final int disks;

  @GuardedBy("this")
  private final TreeMap<ChunkId, SealedChunk> chunks = new TreeMap<>();

  @GuardedBy("this")
  private final Map<VolumeId, VolumeEpoch> epochs = new HashMap<>();

  @GuardedBy("this")
  private final Set<ChunkId> rotten = new HashSet<>();

  @GuardedBy("this")
  private final Queue<Optional<ErrorCode>> putFailures = new ArrayDeque<>();

  @GuardedBy("this")
  private final Set<Long> fullVolumes = new HashSet<>();

  @GuardedBy("this")
  private Optional<ErrorCode> down = Optional.empty();

  private volatile Consumer<ChunkId> beforePut = _ -> {};
  private volatile Consumer<ChunkId> beforeRead = _ -> {};

  @GuardedBy("this")
  private boolean full;

  @GuardedBy("this")
  private long puts;

  @GuardedBy("this")
  private long framesRead;

  public MemoryChunks(NodeId node, StorageNodes others, int disks) {
    this.node = node;
    this.others = others;
    this.disks = disks;
  }

  /// Whether there is no room for another volume.
  public synchronized void full(boolean now) {
    full = now;
  }

  /// Makes the next put fail with this code. After n calls, the next n puts fail.
  public synchronized void failNextPut(ErrorCode code) {
    putFailures.add(Optional.of(code));
  }

  /// Makes one put fail with this code, after `count` successful ones.
  public synchronized void failPutAfter(int count, ErrorCode code) {
    for (int i = 0; i < count; i++) {
      putFailures.add(Optional.empty());
    }
    putFailures.add(Optional.of(code));
  }

  /// Makes all further puts into this volume fail with VOLUME_FULL.
  public synchronized void fill(long volumeNumber) {
    fullVolumes.add(volumeNumber);
  }

  /// Makes every call fail with this code, until [#recover].
  public synchronized void fail(ErrorCode code) {
    down = Optional.of(code);
  }

  public synchronized void recover() {
    down = Optional.empty();
    putFailures.clear();
  }

  /// Runs an action before each put, on its thread. Block in it to simulate a slow disk.
  public void beforePut(Consumer<ChunkId> action) {
    beforePut = action;
  }

  /// Runs an action before each read, on its thread.
  public void beforeRead(Consumer<ChunkId> action) {
    beforeRead = action;
  }

  /// Changes a sealed byte so that the CRC32C detects it. Reading the chunk then fails.
  public synchronized void rot(ChunkId chunk) {
    find(chunk);
    rotten.add(chunk);
  }

  /// Changes a sealed byte and its CRC32C, so that the byte is returned as if it were intact.
  public synchronized void forge(ChunkId chunk, int at) {
    find(chunk).buffer()[at] ^= 1;
  }

  /// Loses a chunk.
  public synchronized void lose(ChunkId chunk) {
    find(chunk);
    chunks.remove(chunk);
  }

  public synchronized Set<ChunkId> all() {
    return new TreeSet<>(chunks.keySet());
  }

  /// The number of puts that were started.
  public synchronized long puts() {
    return puts;
  }

  /// The number of frames that were returned.
  public synchronized long framesRead() {
    return framesRead;
  }

  @Override
  public NodeId node() {
    return node;
  }

  @Override
  public void put(ChunkContext context, SealedChunk chunk) {
    context.checkDeadline();
    beforePut.accept(chunk.id());
    synchronized (this) {
      puts++;
      checkUp();
      if (!new VolumeEpoch(context.epoch(), true).equals(epochs.get(chunk.id().volume()))) {
        throw told(ErrorCode.STALE_EPOCH);
      }
      Optional<ErrorCode> failure = putFailures.poll();
      if (failure != null && failure.isPresent()) {
        throw told(failure.get());
      }
      if (fullVolumes.contains(chunk.id().volumeNumber())) {
        throw told(ErrorCode.VOLUME_FULL);
      }
      SealedChunk copy =
          new SealedChunk(
              chunk.id(),
              chunk.plainBytes(),
              chunk.recovery(),
              Arrays.copyOf(chunk.buffer(), chunk.sealedBytes()),
              chunk.sealedBytes());
      SealedChunk stored = chunks.putIfAbsent(chunk.id(), copy);
      if (stored != null && !same(stored, copy)) {
        throw told(ErrorCode.CHUNK_DIFFERS);
      }
    }
  }

  private static boolean same(SealedChunk one, SealedChunk other) {
    return one.recovery().equals(other.recovery()) && Arrays.equals(one.buffer(), other.buffer());
  }

  @Override
  public int read(ChunkContext context, ChunkId id, int firstFrame, int frameCount, byte[] target) {
    context.checkDeadline();
    beforeRead.accept(id);
    synchronized (this) {
      checkUp();
      SealedChunk chunk = find(id);
      if (rotten.contains(id)) {
        throw told(ErrorCode.CORRUPT_DATA);
      }
      int frames = SealedChunk.frameCount(chunk.plainBytes());
      if (firstFrame < 0 || frameCount < 1 || firstFrame > frames - frameCount) {
        throw told(ErrorCode.INVALID_RANGE);
      }
      int from = firstFrame * SealedChunk.SEALED_FRAME_BYTES;
      int to = Math.min(chunk.sealedBytes(), from + frameCount * SealedChunk.SEALED_FRAME_BYTES);
      System.arraycopy(chunk.buffer(), from, target, 0, to - from);
      framesRead += frameCount;
      return to - from;
    }
  }

  @Override
  public synchronized Optional<ChunkInfo> stat(ChunkContext context, ChunkId id) {
    context.checkDeadline();
    checkUp();
    return Optional.ofNullable(chunks.get(id))
        .map(chunk -> new ChunkInfo(id, chunk.plainBytes(), chunk.recovery()));
  }

  @Override
  public synchronized void delete(ChunkContext context, ChunkId id) {
    context.checkDeadline();
    checkUp();
    chunks.remove(id);
    rotten.remove(id);
  }

  @Override
  public synchronized List<DiskInfo> disks() {
    checkUp();
    long freeBytes = full ? 0 : ByteUnits.TIB;
    return IntStream.range(0, disks)
        .mapToObj(i ->
            new DiskInfo(
                new DiskId(new Id128(0, i)), "/memory" + i, ByteUnits.TIB, freeBytes, 0, true))
        .toList();
  }

  @Override
  public void open(VolumeId volume, long epoch) {
    enter(volume, new VolumeEpoch(epoch, true));
  }

  @Override
  public void seal(VolumeId volume, long epoch) {
    enter(volume, new VolumeEpoch(epoch, false));
  }

  private synchronized void enter(VolumeId volume, VolumeEpoch epoch) {
    checkUp();
    if (epoch.number() < epochs.getOrDefault(volume, epoch).number()) {
      throw told(ErrorCode.STALE_EPOCH);
    }
    epochs.put(volume, epoch);
  }

  @Override
  public List<ChunkId> pull(List<ChunkId> wanted, long epoch, NodeId from) {
    List<ChunkId> missing = new ArrayList<>(wanted);
    missing.removeAll(all());
    for (ChunkId chunk : List.copyOf(missing)) {
      try {
        others
            .chunks(from)
            .readWhole(SampleChunks.context(epoch), chunk)
            .ifPresent(copy -> {
              put(SampleChunks.context(epoch), copy);
              missing.remove(chunk);
            });
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.CORRUPT_DATA) {
          throw e;
        }
      }
    }
    return missing;
  }

  @Override
  public synchronized Page<ChunkId> census(VolumeId volume, Optional<ChunkId> after) {
    checkUp();
    List<ChunkId> page =
        chunks.keySet().stream()
            .filter(chunk -> chunk.volume().equals(volume))
            .filter(chunk -> after.isEmpty() || chunk.compareTo(after.get()) > 0)
            .limit(Limits.PAGE_ENTRIES)
            .toList();
    return new Page<>(page, page.size() < Limits.PAGE_ENTRIES);
  }

  @Override
  public synchronized void drop(VolumeId volume, long epoch) {
    seal(volume, epoch);
    epochs.remove(volume);
    chunks.keySet().removeIf(chunk -> chunk.volume().equals(volume));
  }

  @GuardedBy("this")
  private void checkUp() {
    if (down.isPresent()) {
      throw told(down.get());
    }
  }

  @GuardedBy("this")
  private SealedChunk find(ChunkId id) {
    SealedChunk chunk = chunks.get(id);
    if (chunk == null) {
      throw told(ErrorCode.NO_SUCH_KEY);
    }
    return chunk;
  }

  private MillraceException told(ErrorCode code) {
    return new MillraceException(
        code, "node " + node + ": fails with " + code + ": this is a test");
  }
}
