package dev.millrace.content;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.ChunkId;
import dev.millrace.model.Extent;
import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.StorageNodes;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;

/// Asks whether chunks are still there, before they are committed. No census misses a chunk that
/// nothing names yet, so only its writer can notice that all its copies are gone. Thread-safe.
final class RollCall {
  private static final int AT_A_TIME = 8;

  private final VolumeRows rows;
  private final StorageNodes nodes;
  private final ReadOrder order;

  RollCall(VolumeRows rows, StorageNodes nodes) {
    this.rows = rows;
    this.nodes = nodes;
    this.order = new ReadOrder(nodes::reach);
  }

  /// Returns when each chunk was found at a member of its volume.
  ///
  /// @throws MillraceException CHUNK_GONE
  void require(List<Extent> extents) {
    Optional<ChunkId> gone =
        extents.stream()
            .map(Extent::chunk)
            .gather(Gatherers.mapConcurrent(AT_A_TIME, this::missing))
            .flatMap(Optional::stream)
            .findFirst();
    if (gone.isPresent()) {
      throw new MillraceException(
          ErrorCode.CHUNK_GONE,
          "stored bytes: no node that answers still has chunk "
              + gone.get()
              + ": write them again");
    }
  }

  private Optional<ChunkId> missing(ChunkId chunk) {
    Retries retries = new Retries(0);
    while (true) {
      Set<ErrorCode> failures = EnumSet.noneOf(ErrorCode.class);
      // Repair may have moved the volume since its row was read.
      if (isAt(rows.volume(chunk.volume()), chunk, retries.patienceNanos(), failures)
          || isAt(rows.refresh(chunk.volume()), chunk, retries.patienceNanos(), failures)) {
        return Optional.empty();
      }
      Optional<Duration> pause =
          retries.failed(Clock.system().nanoTime(), failures.contains(ErrorCode.TIMEOUT));
      if (pause.isEmpty() || failures.stream().noneMatch(ChunkReads::mayChange)) {
        return Optional.of(chunk);
      }
      Waits.pause("write", pause.get());
    }
  }

  /// @param failures gets those of the members
  private boolean isAt(Volume volume, ChunkId chunk, long patienceNanos, Set<ErrorCode> failures) {
    for (NodeId member : order.order(volume.members(), Clock.system().nanoTime())) {
      try {
        ChunkContext context = nodes.context(member, volume.epoch(), patienceNanos);
        if (nodes.chunks(member).stat(context, chunk).isPresent()) {
          return true;
        }
      } catch (MillraceException e) {
        if (e.code() == ErrorCode.INTERRUPTED) {
          throw e;
        }
        failures.add(e.code());
        order.failed(member, Clock.system().nanoTime());
      }
    }
    return false;
  }
}
