package dev.millrace.net;

import dev.millrace.model.ChunkId;
import java.util.List;
import java.util.Set;

/// Tells a collector of garbage which chunks must stay, because someone still reads their version.
/// Thread-safe.
@FunctionalInterface
public interface ChunkReaders {
  /// For a store that no one reads.
  ChunkReaders NONE = _ -> Set.of();

  /// Those of these chunks that a reader needs, or may need.
  Set<ChunkId> among(List<ChunkId> chunks);
}
