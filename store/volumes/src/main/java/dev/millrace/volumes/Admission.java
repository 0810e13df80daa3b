package dev.millrace.volumes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.VolumeId;
import dev.millrace.wire.volume.VolumeEpoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Which writes a volume takes: those that name its epoch, while it is open. Kept in a file.
/// Thread-safe.
final class Admission {
  private static final String NAME = "epoch";

  private final DiskVolume volume;
  private final Path file;

  @GuardedBy("volume.lock")
  private VolumeEpoch epoch = VolumeEpoch.UNCOUNTED;

  /// Changes of the epoch under way. No write is admitted meanwhile.
  @GuardedBy("volume.lock")
  private int changes;

  Admission(DiskVolume volume) {
    this.volume = volume;
    this.file = volume.folder.resolve(NAME);
  }

  /// Reads the file. With a damaged one the volume takes no writes until it is opened again.
  ///
  /// @return what is damaged
  @Nullable Damage load() throws IOException {
    if (!volume.context.io().exists(file)) {
      return null;
    }
    Optional<VolumeEpoch> known =
        VolumeEpoch.decode(DiskFolder.readSmall(volume.context.io(), file));
    volume.lock.lock();
    try {
      epoch = known.orElse(new VolumeEpoch(0, false));
    } finally {
      volume.lock.unlock();
    }
    return known.isPresent() ? null : new Damage(null, file, 0, "epoch");
  }

  VolumeEpoch epoch() {
    volume.lock.lock();
    try {
      return epoch;
    } finally {
      volume.lock.unlock();
    }
  }

  /// Admits a write, or refuses it.
  ///
  /// @param number the epoch that the write names
  /// @throws MillraceException STALE_EPOCH when the volume doesn't take it
  void check(long number) {
    volume.lock.lock();
    try {
      if (changes > 0 || !epoch.open() || epoch.number() != number) {
        throw stale(volume.id, "is " + epoch + ", the write names epoch " + number);
      }
    } finally {
      volume.lock.unlock();
    }
  }

  /// Enters an epoch, durably. The writes that were admitted before it end first.
  ///
  /// @throws MillraceException STALE_EPOCH when the volume has a later one
  void enter(VolumeEpoch next) {
    volume.lock.lock();
    try {
      volume.checkWritable();
      if (next.equals(epoch)) {
        return;
      }
      changes++;
      try {
        volume.awaitArrivals();
        if (next.number() < epoch.number()) {
          throw stale(volume.id, "is " + epoch + ", too late to be " + next);
        }
        volume.figures.changeFiles(
            () -> DiskFolder.replace(volume.context.io(), volume.folder, NAME, next.encode()));
        epoch = next;
      } catch (IOException e) {
        if (IoFailure.isLasting(e)) {
          volume.turnReadOnly("write " + file + ": " + IoFailure.text(e));
        }
        throw IoFailure.explain("write", file, e);
      } finally {
        changes--;
      }
    } finally {
      volume.lock.unlock();
    }
  }

  static MillraceException stale(VolumeId volume, String what) {
    return new MillraceException(
        ErrorCode.STALE_EPOCH,
        "volume " + volume + ": it " + what + ": ask the leading master again");
  }
}
