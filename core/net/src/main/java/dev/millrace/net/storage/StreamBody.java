package dev.millrace.net.storage;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.http.client.HttpConnection;
import dev.millrace.net.CallProgress;
import dev.millrace.net.ChunkFeed;
import dev.millrace.wire.EncryptedChunk;
import dev.millrace.wire.access.Grant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The body of a request that streams one chunk to a storage node (a *member* of the chunk's
/// volume). It sends the chunk's encrypted frames as a [ChunkFeed] supplies them, followed by a
/// [StreamTrailer]. It sends on a separate thread, so that the request's thread can read the
/// member's progress reports in the meantime. Only the request's thread may call its methods.
final class StreamBody {
  private static final Duration WAIT_STEP = Duration.ofMillis(500);

  private final ChunkFeed feed;
  private final boolean withFrames;
  private final CallProgress progress;
  private final Runnable onAccepted;
  private @Nullable Thread thread;
  private volatile boolean sent;
  private volatile boolean stalled;

  /// @param withFrames false if the member fetches the frames from another member
  /// @param onAccepted called when the member is ready for the chunk
  StreamBody(ChunkFeed feed, boolean withFrames, CallProgress progress, Runnable onAccepted) {
    this.feed = feed;
    this.withFrames = withFrames;
    this.progress = progress;
    this.onAccepted = onAccepted;
  }

  /// Starts the sending thread, unless it has already started.
  void begin(HttpConnection connection, SignedSummary.OfRequest requestSummary, Grant grant) {
    if (thread == null) {
      thread =
          Thread.ofVirtual()
              .name("millrace-stream")
              .start(() -> run(connection, requestSummary, grant));
      onAccepted.run();
    }
  }

  private void run(HttpConnection connection, SignedSummary.OfRequest requestSummary, Grant grant) {
    try {
      stalled = !send(connection, requestSummary, grant);
      if (stalled) {
        connection.close();
      }
    } catch (IOException | MillraceException _) {
      // The request's thread will read the error, or has stopped this thread.
    }
  }

  /// Sends each frame as it becomes available, and then the trailer. Without `withFrames`, the
  /// frames only go into the trailer's checksum. `sendChunk` and `endChunks` refer to HTTP's
  /// chunked transfer encoding, not to stored chunks.
  ///
  /// @return false if the feed stalled
  private boolean send(
      HttpConnection connection, SignedSummary.OfRequest requestSummary, Grant grant)
      throws IOException {
    CRC32C crc = new CRC32C();
    int frames = EncryptedChunk.frameCount(feed.plainBytes());
    for (int frame = 0; frame < frames; frame++) {
      while (!feed.await(frame, WAIT_STEP)) {
        if (feed.isStalled()) {
          return false;
        }
        progress.restart(); // A slow input is not the member's fault.
      }
      ByteBuffer encrypted = feed.frame(frame);
      crc.update(encrypted.duplicate());
      if (withFrames) {
        connection.sendChunk(encrypted);
        progress.recordProgress();
      }
    }
    // With erasure coding, the first shards are complete long before their chunk is. Send padding
    // until the trailer is known, to show that the writer is alive. Waiting for the index after the
    // last frame means waiting for the end of the chunk.
    while (!feed.await(frames, WAIT_STEP)) {
      if (feed.isStalled()) {
        return false;
      }
      connection.sendChunk(ByteBuffer.wrap(new byte[] {StreamTrailer.PADDING}));
    }
    connection.sendChunk(StreamTrailer.write(feed.recovery(), crc, requestSummary, grant));
    sent = true;
    connection.endChunks();
    return true;
  }

  /// Whether the member may have received the whole body.
  boolean isSent() {
    return sent;
  }

  /// Whether the request was aborted because the feed stalled.
  boolean hasStalled() {
    return stalled;
  }

  /// Waits until the sending thread no longer uses the feed or the connection.
  ///
  /// @param connectionOpen false if the connection was closed
  void end(boolean connectionOpen) {
    Thread sender = thread;
    if (sender != null) {
      if (!connectionOpen) {
        sender.interrupt();
      }
      Waits.uninterrupted(sender::join);
      thread = null;
    }
  }
}
