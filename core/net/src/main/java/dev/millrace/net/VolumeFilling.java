package dev.millrace.net;

import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import java.util.function.Consumer;

/// Gives a volume of a restored catalog its members, so that its chunks can be written again.
@FunctionalInterface
public interface VolumeFilling {

  /// Places and opens a volume, runs the writer with its row, and seals it. After a failure the
  /// call may be repeated.
  ///
  /// @param bytes the size of its chunks
  void fill(VolumeId volume, long bytes, Consumer<Volume> writer);
}
