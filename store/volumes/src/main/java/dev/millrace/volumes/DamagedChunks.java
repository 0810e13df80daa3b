package dev.millrace.volumes;

import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The local ids of a volume's chunks that are known to be damaged. When the node knows as many as
/// its budget allows, only the first of each volume is noted. Thread-safe.
final class DamagedChunks {
  private final DiskVolume volume;
  private final Set<Long> locals = ConcurrentHashMap.newKeySet();

  DamagedChunks(DiskVolume volume) {
    this.volume = volume;
  }

  /// Returns whether the chunk is newly noted.
  boolean add(long local) {
    boolean room = locals.isEmpty() || !volume.context.budget().damagedChunks.isFull();
    boolean added = room && locals.add(local);
    if (added) {
      count(1);
    }
    return added;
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
