package dev.millrace.net;

import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import java.util.function.Consumer;

/// Assigns storage nodes to a volume (a group of chunks) after a restore from backup, so that its
/// chunks can be written back.
@FunctionalInterface
public interface VolumeRestorer {

  /// Places and opens a volume, passes its catalog row to `writer`, and then seals the volume. The
  /// call may be repeated after a failure.
  ///
  /// @param bytes the total size of the volume's chunks
  void fill(VolumeId volume, long bytes, Consumer<Volume> writer);
}
