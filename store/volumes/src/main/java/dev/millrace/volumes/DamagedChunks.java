package dev.millrace.volumes;

import dev.millrace.model.ChunkId;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The local ids of a volume's chunks that are known to be damaged. When the node knows as many as
/// its budget allows, only the first of each volume is noted. The others are counted, and until a
/// scrub has noted all, a chunk of that volume is read before it is called intact. Thread-safe.
final class DamagedChunks {
  private final DiskVolume volume;
  private final Set<Long> locals = ConcurrentHashMap.newKeySet();

  /// How often damage was met that could not be noted.
  private final AtomicLong unnoted = new AtomicLong();

  DamagedChunks(DiskVolume volume) {
    this.volume = volume;
  }

  /// Returns whether the chunk is newly noted.
  boolean add(long local) {
    boolean room = locals.isEmpty() || !volume.context.budget().damagedChunks.isFull();
    boolean added = room && locals.add(local);
    if (added) {
      count(1);
    } else if (!locals.contains(local)) {
      addUnnoted(1);
    }
    return added;
  }

  long unnoted() {
    return unnoted.get();
  }

  void addUnnoted(long findings) {
    unnoted.addAndGet(findings);
    volume.figures.changed();
  }

  /// Grows with each finding, so that a census is taken again. A chunk that is not noted may count
  /// several times.
  long findings() {
    return locals.size() + unnoted.get();
  }

  /// Whether the volume has the chunk, and no read or scrub can have found it damaged.
  boolean isIntact(ChunkId id) {
    return volume.contains(id)
        && !locals.contains(id.local())
        && (unnoted() == 0 || volume.reader().isWhole(id));
  }

  void remove(long local) {
    if (locals.remove(local)) {
      count(-1);
    }
  }

  private void count(int chunks) {
    volume.context.budget().damagedChunks.add(chunks);
    volume.figures.changed();
  }

  Set<Long> locals() {
    return Collections.unmodifiableSet(locals);
  }

  /// Gives their share of the budget back, when the volume is closed.
  void release() {
    volume.context.budget().damagedChunks.add(-locals.size());
  }
}
