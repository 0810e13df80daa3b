package dev.millrace.net;

import dev.millrace.model.catalog.CatalogQuery;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Keeps all garbage while a backup reads a snapshot, whose files may be deleted meanwhile. The
/// hold is a general record, so it outlasts a change of the leader.
///
/// A backup takes the hold before its snapshot, and a collector asks after it has listed garbage.
/// So a chunk that is freed is in no snapshot that is being read.
public final class GarbageHold {

  public static final String KIND = "garbage-hold";
  public static final String KEY = "backup";

  private GarbageHold() {}

  /// Adds the backup to other readers.
  ///
  /// @param full whether a disk needs the space. The store then comes first, and the backup begins
  ///   a new snapshot when it misses a chunk
  public static ChunkReaders around(ChunkReaders others, Catalog catalog, BooleanSupplier full) {
    return chunks ->
        !chunks.isEmpty()
                && catalog.query(new CatalogQuery.GetRecord(KIND, KEY)).isPresent()
                && !full.getAsBoolean()
            ? Set.copyOf(chunks)
            : others.among(chunks);
  }
}
