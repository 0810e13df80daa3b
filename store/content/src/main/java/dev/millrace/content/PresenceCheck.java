package dev.millrace.content;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.ChunkId;
import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.StorageNodes;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.volume.ShardHeader;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/// Asks whether chunks are still there, before they are committed. No census misses a chunk that
/// nothing names yet, so only its writer can notice that all its copies are gone, or too many of
/// its shards. Thread-safe.
final class PresenceCheck {
  private static final int AT_A_TIME = 8;

  private final VolumeRows rows;
  private final StorageNodes nodes;
  private final ReadOrder order;

  PresenceCheck(VolumeRows rows, StorageNodes nodes) {
    this.rows = rows;
    this.nodes = nodes;
    this.order = new ReadOrder(nodes::reach);
  }

  /// What a member of its volume knows of each chunk, in order.
  ///
  /// @throws MillraceException CHUNK_GONE
  List<ChunkInfo> require(List<ChunkId> chunks) {
    return chunks.stream().gather(Gatherers.mapConcurrent(AT_A_TIME, this::await)).toList();
  }

  /// Asks each member once, and leaves out the chunks that it does not find.
  List<ChunkInfo> find(List<ChunkId> chunks) {
    return chunks.stream()
        .gather(
            Gatherers.mapConcurrent(AT_A_TIME, chunk -> round(chunk, new RetryPolicy(0), _ -> {})))
        .flatMap(Optional::stream)
        .toList();
  }

  /// What a member of its volume knows of one chunk. Waits for members that are busy.
  ChunkInfo await(ChunkId chunk) {
    RetryPolicy retries = new RetryPolicy(0);
    while (true) {
      Set<ErrorCode> failures = EnumSet.noneOf(ErrorCode.class);
      Optional<ChunkInfo> found = round(chunk, retries, failures::add);
      if (found.isPresent()) {
        return found.get();
      }
      Optional<Duration> pause =
          retries.failed(Clock.system().paced().nanoTime(), failures.contains(ErrorCode.TIMEOUT));
      if (pause.isEmpty() || failures.stream().noneMatch(ChunkReads::mayChange)) {
        throw new MillraceException(
            ErrorCode.CHUNK_GONE,
            "stored bytes: no reachable node still has chunk " + chunk + ": write them again");
      }
      Waits.pause("write", pause.get());
    }
  }

  /// @param failures gets those of the members
  private Optional<ChunkInfo> round(
      ChunkId chunk, RetryPolicy retries, Consumer<ErrorCode> failures) {
    // Repair may have moved the volume since its row was read.
    return ask(rows.volume(chunk.volume()), chunk, retries.timeoutNanos(), failures)
        .or(() -> ask(rows.refresh(chunk.volume()), chunk, retries.timeoutNanos(), failures));
  }

  private Optional<ChunkInfo> ask(
      Volume volume, ChunkId chunk, long timeoutNanos, Consumer<ErrorCode> failures) {
    int missing = volume.policy().needed();
    for (NodeId member : order.order(volume.members(), Clock.system().nanoTime())) {
      try {
        ChunkContext context = nodes.context(member, volume.epoch(), timeoutNanos);
        Optional<ChunkInfo> found =
            nodes
                .chunks(member)
                .stat(context, chunk.in(volume.storedAs(member)))
                .flatMap(ShardHeader::owner);
        if (found.isPresent() && --missing == 0) {
          return found;
        }
      } catch (MillraceException e) {
        if (e.code() == ErrorCode.INTERRUPTED) {
          throw e;
        }
        failures.accept(e.code());
        order.failed(member, Clock.system().nanoTime());
      }
    }
    return Optional.empty();
  }
}
