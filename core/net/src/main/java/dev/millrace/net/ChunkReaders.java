package dev.millrace.net;

import dev.millrace.model.ChunkId;
import java.util.List;
import java.util.Set;

/// Tells the garbage collector which chunks to keep because their version is still being read.
/// Thread-safe. See decision 85.
@FunctionalInterface
public interface ChunkReaders {
  /// Reports that no chunk is being read.
  ChunkReaders NONE = _ -> Set.of();

  /// Returns those of `chunks` that a reader needs, or may need.
  Set<ChunkId> neededAmong(List<ChunkId> chunks);
}
