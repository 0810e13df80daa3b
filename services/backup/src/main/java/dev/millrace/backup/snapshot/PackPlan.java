package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.PackWriter;
import dev.millrace.base.Id128;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides which of a backup's pack files a prune deletes or rewrites. A pack holds many blobs
/// (chunks and catalog rows), and a blob is *needed* if a remaining snapshot refers to it. Pure.
///
/// @param delete the packs that contain no needed blob
/// @param repack the packs to delete once their needed blobs are durable in new packs
/// @param freedBytes approximately how much space is freed
record PackPlan(Set<Id128> delete, Set<Id128> repack, long freedBytes) {

  /// A pack is repacked when less than this share of it is needed.
  private static final double MIN_NEEDED_SHARE = 0.8;

  /// Small packs are merged once there are this many. Each backup leaves a few.
  static final int MANY_SMALL_PACKS = 32;

  private static final int SMALL_BYTES = PackWriter.PACK_BYTES / 8;

  /// How the remaining snapshots use a pack.
  ///
  /// @param copies how many times the pack is stored: 1 or 2
  /// @param unneededBytes the size of the blobs that no remaining snapshot needs from this pack
  /// @param damaged whether some of its blobs can't be read
  /// @param pinned whether the pack must be kept because a needed blob isn't known to be safe.
  ///   Either the blob couldn't be read, or it is also stored in another pack that hasn't been
  ///   verified
  record Use(
      Id128 pack,
      int copies,
      long neededBytes,
      long unneededBytes,
      boolean damaged,
      boolean pinned) {
    long bytes() {
      return neededBytes + unneededBytes;
    }
  }

  /// Creates the plan. A pinned pack is always kept, because a later read may succeed.
  ///
  /// A pack without needed blobs is deleted. Any other pack is repacked if it wastes too much
  /// space, if it is damaged, or if it is one of many small packs.
  ///
  /// @param thorough whether to remove all unneeded data, however much must be rewritten
  static PackPlan of(List<Use> packs, boolean thorough) {
    boolean merge =
        packs.stream().filter(it -> it.neededBytes > 0 && it.bytes() < SMALL_BYTES).count()
            >= MANY_SMALL_PACKS;
    Set<Id128> delete = new HashSet<>();
    Set<Id128> repack = new HashSet<>();
    long freedBytes = 0;
    for (Use use : packs) {
      boolean wasteful =
          use.unneededBytes > 0 && (thorough || use.neededBytes < MIN_NEEDED_SHARE * use.bytes());
      if (use.pinned) {
        continue;
      }
      if (use.neededBytes == 0) {
        delete.add(use.pack);
      } else if (wasteful || use.damaged || (merge && use.bytes() < SMALL_BYTES)) {
        repack.add(use.pack);
      } else {
        continue;
      }
      freedBytes += use.unneededBytes * use.copies;
    }
    return new PackPlan(delete, repack, freedBytes);
  }
}
