package dev.millrace.volumes;

import dev.millrace.base.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the figures of a volume. It does not wait for a disk that hangs, because the node reports
/// all its disks at once. Thread-safe.
final class VolumeFigures {
  private static final long LOOK_AGAIN_MILLIS = 50;

  /// @param files of the segments
  record Figures(VolumeUsage usage, long syncs, List<Path> files) {}

  private final DiskVolume volume;
  private volatile @Nullable Figures beforeFileChange;

  VolumeFigures(DiskVolume volume) {
    this.volume = volume;
  }

  Figures read() {
    while (true) {
      Figures known = beforeFileChange;
      if (known != null) {
        return known;
      }
      boolean[] locked = {false};
      Waits.uninterrupted(
          () -> locked[0] = volume.lock.tryLock(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS));
      if (locked[0]) {
        try {
          return current();
        } finally {
          volume.lock.unlock();
        }
      }
    }
  }

  @SuppressWarnings("GuardedBy") // Error Prone does not see a tryLock in a lambda.
  private Figures current() {
    return new Figures(
        new VolumeUsage(
            volume.id,
            volume.index.table().size(),
            volume.index.liveBytes(),
            volume.segments.garbageBytes(),
            volume.damagedLocals().size(),
            volume.writable(),
            volume.admission().epoch()),
        volume.segments.syncs(),
        volume.segments.all().stream().map(segment -> segment.path).toList());
  }

  /// Changes files while the caller holds the volume's lock. Meanwhile, [#read] gives the figures
  /// from before.
  void changeFiles(DiskVolume.Write change) throws IOException {
    beforeFileChange = current();
    try {
      change.run();
    } finally {
      beforeFileChange = null;
    }
  }
}
