package dev.millrace.content;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Copies a request body into a writer, and rejects a body whose length differs from the declared
/// length.
final class BodyCopy {
  /// The size of the large buffer, to which a long body switches after its first `SMALL_BYTES`.
  private static final int BUFFER_BYTES = Limits.FRAME_BYTES;

  /// The size of the initial buffer. A body whose declared length is up to 1 MiB never gets the
  /// large buffer.
  private static final int SMALL_BYTES = 4 * Limits.INLINE_BYTES;

  /// The maximum number of bodies that have a large buffer at once, because these buffers aren't
  /// counted in the memory budget of the `BufferPool` that all writers share.
  static final int MAX_LARGE_BUFFERS = 64;

  private static final Semaphore LARGE_BUFFERS = new Semaphore(MAX_LARGE_BUFFERS);

  private final BucketName bucket;
  private final ObjectKey key;
  private final Optional<Long> expectedBytes;
  private final LongConsumer progress;

  BodyCopy(PutRequest request) {
    this(request.bucket(), request.key(), request.expectedBytes(), request.progress());
  }

  BodyCopy(BucketName bucket, ObjectKey key, Optional<Long> expectedBytes, LongConsumer progress) {
    this.bucket = bucket;
    this.key = key;
    this.expectedBytes = expectedBytes;
    this.progress = progress;
  }

  /// Writes the whole body and finishes the writer. On any failure, the writer is aborted.
  ///
  /// @throws MillraceException INCOMPLETE_BODY if reading the body fails or its length is wrong
  ContentWriter.Written write(InputStream body, ContentWriter writer) {
    try {
      expectedBytes.ifPresent(writer::expect);
      copy(body, writer);
      return writer.finish(true);
    } catch (RuntimeException | Error e) {
      writer.abort();
      throw e;
    }
  }

  void copy(InputStream body, ContentWriter writer) {
    long limit = expectedBytes.orElse(Long.MAX_VALUE);
    // Allow one byte more than declared, to detect a body that is too long.
    byte[] buffer = new byte[Math.clamp(limit, 0, SMALL_BYTES - 1) + 1];
    boolean large = false;
    long receivedBytes = 0;
    int bufferedBytes = 0;
    try {
      for (int count; (count = read(body, buffer, bufferedBytes, receivedBytes)) >= 0; ) {
        receivedBytes += count;
        bufferedBytes += count;
        if (receivedBytes > limit) {
          throw incomplete("it is longer than the " + limit + " bytes announced", null);
        }
        // Hold back the first bytes, so that a body that stalls early takes no memory from the
        // shared pool.
        if (receivedBytes >= SMALL_BYTES) {
          writer.write(buffer, 0, bufferedBytes);
          bufferedBytes = 0;
          if (!large && limit > ByteUnits.MIB && LARGE_BUFFERS.tryAcquire()) {
            large = true;
            buffer = new byte[BUFFER_BYTES];
          }
        }
        progress.accept(receivedBytes);
      }
    } finally {
      LARGE_BUFFERS.release(large ? 1 : 0);
    }
    writer.write(buffer, 0, bufferedBytes);
    if (expectedBytes.isPresent() && receivedBytes != limit) {
      throw incomplete("it ended after " + receivedBytes + " of " + limit + " bytes", null);
    }
  }

  private int read(InputStream body, byte[] buffer, int offset, long receivedBytes) {
    try {
      return body.read(buffer, offset, buffer.length - offset);
    } catch (IOException e) {
      throw incomplete(
          "reading it failed after " + receivedBytes + " bytes (" + e.getMessage() + ")", e);
    }
  }

  private MillraceException incomplete(String why, @Nullable Throwable cause) {
    return new MillraceException(
        ErrorCode.INCOMPLETE_BODY,
        "body of %s/%s: %s, nothing was stored: send it again"
            .formatted(bucket, Text.printable(key.value()), why),
        cause);
  }
}
