package dev.millrace.content;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Waits;
import dev.millrace.model.ChunkPosition;
import dev.millrace.model.Extent;
import dev.millrace.model.NodeId;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.seal.ChunkCipher;
import dev.millrace.wire.seal.DataKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts one writer's chunks and sends each to all members of a volume. If a member fails, the
/// chunk is retried on another volume. Thread-safe.
final class ChunkSender {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkSender.class);

  private final ChunkPlaces places;
  private final Members members;

  ChunkSender(ChunkPlaces places, Members members) {
    this.places = places;
    this.members = members;
  }

  /// A chunk whose length is known.
  ///
  /// @param buffer holds the plaintext frames that `fill` reports as ready, with frame `i` at
  ///   offset `i` times [SealedChunk#SEALED_FRAME_BYTES]. The frames are encrypted in place
  /// @param early whether the chunk is sent while it is still being filled
  @SuppressWarnings("ArrayRecordComponent") // bulk bytes, lent; never compared
  record SizedChunk(
      byte[] buffer, DataKey dataKey, ChunkPosition position, ChunkFill fill, boolean early) {}

  /// Sends a chunk, and returns once it is durable on all members.
  ///
  /// @throws MillraceException the last failure, if no volume accepted the chunk. Any partial
  ///   copies are freed, or swept later
  Extent send(SizedChunk sized) {
    int plainBytes = sized.position().plainBytes();
    ChunkWrite write = new ChunkWrite(plainBytes);
    while (true) {
      // The leader avoids either all the listed nodes or none, so don't add slow nodes to failed
      // ones.
      Set<NodeId> avoid =
          write.avoid().isEmpty() && plainBytes > Members.SHORT_BYTES
              ? members.times().slow(Clock.system().nanoTime())
              : write.avoid();
      ChunkPlaces.Place place = places.place(sized.position(), avoid);
      ChunkCipher cipher = new ChunkCipher(sized.dataKey(), place.id(), plainBytes);
      int sealedBytes = SealedChunk.sealedLength(plainBytes);
      OutgoingChunk chunk =
          new OutgoingChunk(
              new SealedChunk(
                  place.id(), plainBytes, place.recovery(), sized.buffer(), sealedBytes),
              sized.fill(),
              cipher);
      List<MemberFailure> failures =
          sized.position().sole()
              ? members.putSole(place.volume(), chunk, write.timeoutNanos())
              : members.put(place.volume(), chunk, write.timeoutNanos());
      if (failures.isEmpty()) {
        return new Extent(place.id(), plainBytes);
      }
      giveUp(place, failures);
      Waits.pause("write", write.failed(Clock.system().paced().nanoTime(), failures));
      cipher.openInPlace(chunk.whole().buffer());
    }
  }

  private void giveUp(ChunkPlaces.Place place, List<MemberFailure> failures) {
    Map<NodeId, ErrorCode> reasons = new HashMap<>();
    for (MemberFailure failure : failures) {
      LOG.info(
          "event=chunk-not-taken chunk={} node={} code={} reason=\"{}\"",
          place.id(),
          failure.member(),
          failure.code(),
          failure.reason().getMessage());
      if (ChunkWrite.isReported(failure)) {
        reasons.put(failure.member(), failure.code());
      }
    }
    places.failed(place, reasons);
  }
}
