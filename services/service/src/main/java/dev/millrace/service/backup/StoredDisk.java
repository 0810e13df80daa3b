package dev.millrace.service.backup;

import dev.millrace.content.erased.ErasedList;
import java.util.Optional;
import java.util.function.Consumer;

/// What the store knows of one disk of a target. A bucket counts as a disk. A target has several
/// when they take turns at its path.
///
/// @param lastGoodMillis the moment of its newest complete snapshot
/// @param cleanMillis it holds no bytes that were deleted before this time
/// @param earlierKey whether a recovery key that was replaced may still open it
/// @param erasures the [ErasedList#fingerprint] of those in force on it; absent before format 11
/// @param onStoreDisk whether it shared a disk with the store when it was last written; absent if
///   that is unknown, and before format 12
public record StoredDisk(
    String target,
    String name,
    long addedMillis,
    Optional<Long> lastGoodMillis,
    long cleanMillis,
    SnapshotIds snapshots,
    ReadBack readBack,
    boolean earlierKey,
    Optional<Long> erasures,
    Optional<Boolean> onStoreDisk) {

  /// A disk without a known snapshot.
  public static StoredDisk added(String target, String name, long nowMillis, long cleanMillis) {
    return new StoredDisk(
        target,
        name,
        nowMillis,
        Optional.empty(),
        cleanMillis,
        SnapshotIds.NONE,
        new ReadBack(nowMillis, 0, Optional.empty()),
        false,
        Optional.empty(),
        Optional.empty());
  }

  public StoredDisk with(SnapshotIds ids, Optional<Long> goodMillis) {
    return edit(it -> {
      it.lastGoodMillis = goodMillis;
      it.snapshots = ids;
    });
  }

  public StoredDisk with(ReadBack next) {
    return edit(it -> it.readBack = next);
  }

  public StoredDisk cleaned(long millis) {
    return edit(it -> it.cleanMillis = millis);
  }

  public StoredDisk withEarlierKey(boolean has) {
    return edit(it -> it.earlierKey = has);
  }

  public StoredDisk withErasures(long fingerprint) {
    return edit(it -> it.erasures = Optional.of(fingerprint));
  }

  public StoredDisk withOnStoreDisk(Optional<Boolean> shared) {
    return edit(it -> it.onStoreDisk = shared);
  }

  /// Whether its snapshots may still give files that the store has erased.
  public boolean lacks(ErasedList erased) {
    return !erased.isEmpty()
        && (lastGoodMillis.isPresent() || !snapshots.expected().isEmpty())
        && erasures
            .map(known -> known != erased.fingerprint())
            .orElseGet(() -> !erased.notBefore(lastGoodMillis.orElse(0L)).isEmpty());
  }

  private StoredDisk edit(Consumer<Builder> change) {
    var it = new Builder();
    change.accept(it);
    return new StoredDisk(
        target,
        name,
        addedMillis,
        it.lastGoodMillis,
        it.cleanMillis,
        it.snapshots,
        it.readBack,
        it.earlierKey,
        it.erasures,
        it.onStoreDisk);
  }

  private final class Builder {
    Optional<Long> lastGoodMillis = lastGoodMillis();
    long cleanMillis = cleanMillis();
    SnapshotIds snapshots = snapshots();
    ReadBack readBack = readBack();
    boolean earlierKey = earlierKey();
    Optional<Long> erasures = erasures();
    Optional<Boolean> onStoreDisk = onStoreDisk();
  }
}
