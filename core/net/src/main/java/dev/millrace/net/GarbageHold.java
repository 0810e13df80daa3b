package dev.millrace.net;

import dev.millrace.model.catalog.CatalogQuery;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Suspends garbage collection while a backup reads a snapshot whose files may be deleted in the
/// meantime. The hold is a record in the catalog, so it survives a leader change.
///
/// A backup takes the hold before its snapshot, and the collector checks for the hold after listing
/// garbage. A chunk that is freed is therefore never part of a snapshot that is being read.
public final class GarbageHold {

  public static final String KIND = "garbage-hold";
  public static final String KEY = "backup";

  private GarbageHold() {}

  /// Returns the check that tells the garbage collector which chunks it must keep. While a backup
  /// has the hold, that is all of them. Otherwise `others` decides.
  ///
  /// @param diskNeedsSpace whether a disk needs the space. If so, the hold is ignored, and the
  ///   backup starts a new snapshot when it finds a chunk missing
  public static ChunkReaders wrap(
      ChunkReaders others, Catalog catalog, BooleanSupplier diskNeedsSpace) {
    return chunks ->
        !chunks.isEmpty()
                && catalog.query(new CatalogQuery.GetRecord(KIND, KEY)).isPresent()
                && !diskNeedsSpace.getAsBoolean()
            ? Set.copyOf(chunks)
            : others.neededAmong(chunks);
  }
}
