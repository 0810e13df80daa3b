package dev.millrace.content;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.ChunkId;
import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.net.BufferPool;
import dev.millrace.net.StorageNodes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reads sealed frames of a chunk from a member that has them good. Thread-safe.
final class ChunkReads {
  private final VolumeRows rows;
  private final StorageNodes nodes;
  private final BufferPool pool;
  private final ReadOrder order;

  ChunkReads(VolumeRows rows, StorageNodes nodes, BufferPool pool) {
    this(rows, nodes, pool, new ReadOrder(nodes::reach));
  }

  private ChunkReads(VolumeRows rows, StorageNodes nodes, BufferPool pool, ReadOrder order) {
    this.rows = rows;
    this.nodes = nodes;
    this.pool = pool;
    this.order = order;
  }

  /// Reads by other rows. What is learned about the nodes is shared with this one.
  ChunkReads with(VolumeRows other) {
    return new ChunkReads(other, nodes, pool, order);
  }

  /// Whether this process has a copy of the chunk, as far as it knows.
  boolean isHere(ChunkId chunk) {
    Volume row = rows.volume(chunk.volume());
    return !row.striped()
        && row.members().stream()
            .map(nodes::reach)
            .anyMatch(reach ->
                reach == StorageNodes.Reachability.SELF
                    || reach == StorageNodes.Reachability.OWN_DISKS);
  }

  /// Whether the chunk is read from a disk on the caller's own thread.
  boolean isDirect(ChunkId chunk) {
    return !nodes.isCluster() && nodes.allHere(rows.volume(chunk.volume()));
  }

  /// Takes the frames that a member gave.
  @FunctionalInterface
  interface FrameConsumer {
    /// Opens the frames.
    ///
    /// @throws MillraceException CORRUPT_DATA when they are not those that were written
    void take(byte[] sealed);
  }

  /// Frames to read.
  ///
  /// @param chunkBytes the plaintext of the whole chunk
  record Run(ChunkId chunk, int chunkBytes, int firstFrame, int frameCount) {}

  /// A run, the buffer for it, and who takes it from there.
  @SuppressWarnings("ArrayRecordComponent") // bulk bytes, lent; never compared
  record Wanted(Run run, byte[] sealed, FrameConsumer consumer, ReadTally tally) {}

  /// Reads a run from the members until its consumer accepts it. Taking may begin again with
  /// another member's frames after it has failed.
  ///
  /// @throws MillraceException CORRUPT_DATA when no member's copy is good, naming each; UNAVAILABLE
  ///   when that may change
  void read(Wanted wanted) {
    VolumeId volume = wanted.run().chunk().volume();
    RetryPolicy retries = new RetryPolicy(wanted.run().frameCount() * Limits.FRAME_BYTES);
    for (boolean first = true; ; first = false) {
      HedgedRead read = new HedgedRead(nodes, order, pool, wanted, retries.timeoutNanos());
      Optional<NodeId> cache = rows.cached(wanted.run());
      if (cache.isPresent() && !isHere(wanted.run().chunk())) {
        read.prefer(cache.get());
      }
      StripeRead stripe = new StripeRead(nodes, order, wanted, retries.timeoutNanos());
      Volume row = rows.volume(volume);
      if (row.striped() ? stripe.from(row) : read.from(row)) {
        return;
      }
      // Repair may have moved or converted the volume since its row was read.
      row = rows.refresh(volume);
      if (row.striped() ? stripe.from(row) : read.from(row)) {
        return;
      }
      List<MemberFailure> failures = row.striped() ? stripe.failures() : read.failures();
      List<ErrorCode> codes =
          failures.stream().filter(MemberFailure::remote).map(MemberFailure::code).toList();
      boolean timedOut = codes.contains(ErrorCode.TIMEOUT);
      // A slow node is worth waiting for. One that is down gets a second try only.
      boolean hope =
          timedOut
              || codes.contains(ErrorCode.BUSY)
              || (first && codes.contains(ErrorCode.UNAVAILABLE));
      Optional<Duration> pause = retries.failed(Clock.system().paced().nanoTime(), timedOut);
      if (!hope || pause.isEmpty()) {
        throw row.striped()
            ? stripe.failure(row)
            : noCopy(wanted.run(), failures.stream().map(MemberFailure::reason).toList());
      }
      Waits.pause("read", pause.get());
    }
  }

  private static MillraceException noCopy(Run run, List<MillraceException> failures) {
    StringBuilder reasons = new StringBuilder();
    boolean mayChange = failures.isEmpty(); // No node has the volume at the moment.
    for (MillraceException failure : failures) {
      reasons.append(reasons.isEmpty() ? "" : "; ").append(failure.getMessage());
      mayChange |= mayChange(failure.code());
    }
    MillraceException result =
        new MillraceException(
            mayChange ? ErrorCode.UNAVAILABLE : ErrorCode.CORRUPT_DATA,
            "chunk %s of volume %s: no good copy of frames %s to %s (%s): "
                    .formatted(
                        run.chunk(),
                        run.chunk().volume(),
                        run.firstFrame(),
                        run.firstFrame() + run.frameCount() - 1,
                        reasons)
                + (mayChange
                    ? "try again when its nodes are back"
                    : "restore the file from a backup, and scrub to find what else is damaged"),
            failures.isEmpty() ? null : failures.getFirst());
    failures.stream().skip(1).forEach(result::addSuppressed);
    return result;
  }

  /// Whether a copy that failed so may be good after all. An I/O error is the disk's last word on
  /// these bytes.
  static boolean mayChange(ErrorCode code) {
    return code.kind() == ErrorCode.Kind.RETRYABLE || code == ErrorCode.BUSY;
  }
}
