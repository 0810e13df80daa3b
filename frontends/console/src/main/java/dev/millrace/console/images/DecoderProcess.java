package dev.millrace.console.images;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.ByteRange;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Sandbox;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a [DecoderMain] process that converts one image at a time. Image decoders can't be
/// interrupted and allocate as much memory as a file claims to need, so only a separate process can
/// limit them. The process parses untrusted uploads, so it runs in the sandbox. It is started on
/// demand and stopped when idle. Thread-safe.
final class DecoderProcess {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final Sandbox sandbox;
  private final Supplier<Duration> timeLimit;
  private final ReentrantLock lock = new ReentrantLock(/* fair= */ true);

  /// The process that the last conversion left running. Its idle timer may have killed it since.
  @GuardedBy("lock")
  private @Nullable UnclaimedProcess idle;

  /// A request to convert one page of an image.
  ///
  /// @param sidePixels the maximum width and height of the result
  /// @param page the zero-based page number
  /// @param laterPages how many of the following pages to count
  record Request(int sidePixels, int page, int laterPages, long fileBytes) {}

  /// The decoder's final response to a request.
  ///
  /// @param kind [DecoderMain#PICTURE], or one of that class's error bytes
  private record Reply(byte kind, Optional<Picture> picture) {}

  /// A process with a kill timer. The process is killed when the timer expires, unless `claim` is
  /// called first.
  ///
  /// @param claimed completes with true to keep the process, or with false to kill it
  private record UnclaimedProcess(RunningProgram process, CompletableFuture<Boolean> claimed) {
    static UnclaimedProcess of(RunningProgram process, Duration time) {
      var claimed = new CompletableFuture<Boolean>();
      var _ =
          claimed
              .completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
              .thenAccept(inTime -> {
                if (!inTime) {
                  Thread.ofVirtual().name("image-decoder-close").start(process::close);
                }
              });
      return new UnclaimedProcess(process, claimed);
    }

    /// Cancels the kill timer. Returns false if the process can't be used any more, because the
    /// timer has already expired or the process has ended.
    boolean claim() {
      // The sandbox has a time limit of its own. Restarting that fails if the process has ended.
      boolean alive = process.restartTimeLimit();
      return claimed.complete(alive) && alive;
    }
  }

  /// Creates a decoder, whose process starts with the first conversion.
  ///
  /// @param timeLimit the time allowed for converting one image. A request may also wait this long
  ///   for its turn
  DecoderProcess(Sandbox sandbox, Supplier<Duration> timeLimit) {
    this.sandbox = sandbox;
    this.timeLimit = timeLimit;
  }

  /// Converts one page of an image.
  ///
  /// @param rangeReader writes exactly the given byte range of the image file to the given stream
  /// @throws MillraceException BAD_INPUT, INVALID_ARGUMENT, TOO_LARGE, BUSY, SANDBOX_INCOMPLETE
  @SuppressWarnings("GuardedBy") // the checker does not follow tryLock
  Picture convert(Request request, BiConsumer<ByteRange, OutputStream> rangeReader) {
    acquire();
    try {
      // The process always has a kill timer: the time limit while it converts, and `IDLE_TIMEOUT`
      // between conversions. Each `claim` cancels one timer before the next one is set.
      RunningProgram process = idle != null && idle.claim() ? idle.process() : start();
      UnclaimedProcess busy = UnclaimedProcess.of(process, timeLimit.get());
      Reply reply = exchange(busy, request, rangeReader);
      idle = busy.claim() ? UnclaimedProcess.of(process, IDLE_TIMEOUT) : null;
      return reply.picture().orElseThrow(() -> refusal(reply.kind()));
    } finally {
      lock.unlock();
    }
  }

  /// Sends a request, serves the decoder's reads of the file, and returns its reply. On any
  /// failure, the process is killed. A failure to read from the store is rethrown if it happened
  /// within the time limit. Every other failure, including a timeout or a crash of the decoder, is
  /// reported as TOO_LARGE.
  private static Reply exchange(
      UnclaimedProcess busy, Request request, BiConsumer<ByteRange, OutputStream> rangeReader) {
    try {
      var out = new DataOutputStream(busy.process().stdin());
      out.writeInt(request.sidePixels());
      out.writeInt(request.page());
      out.writeInt(request.laterPages());
      out.writeLong(request.fileBytes());
      out.flush();
      var in = new DataInputStream(busy.process().stdout());
      byte kind = in.readByte();
      for (; kind == DecoderMain.READ; kind = in.readByte()) {
        long offset = in.readLong();
        int length = in.readInt();
        if (offset < 0 || length < 1 || offset > request.fileBytes() - length) {
          throw new IOException("a read outside the file");
        }
        rangeReader.accept(new ByteRange.Between(offset, offset + length - 1), out);
        out.flush();
      }
      return new Reply(
          kind, kind == DecoderMain.PICTURE ? Optional.of(Picture.readFrom(in)) : Optional.empty());
    } catch (IOException | RuntimeException e) {
      // This kills the process, and returns false if the timer has already done so.
      boolean inTime = busy.claimed().complete(false);
      throw inTime && e instanceof RuntimeException storeFailure ? storeFailure : tooLarge();
    }
  }

  private static MillraceException refusal(byte kind) {
    return switch (kind) {
      case DecoderMain.TOO_LARGE -> tooLarge();
      case DecoderMain.NO_SUCH_PAGE ->
          MillraceException.invalid("This image has no such page. Choose an earlier one");
      default ->
          new MillraceException(
              ErrorCode.BAD_INPUT,
              "This image is damaged, or its format can’t be previewed. Download it instead");
    };
  }

  private static MillraceException tooLarge() {
    return new MillraceException(
        ErrorCode.TOO_LARGE, "This image is too large for a preview. Download it instead");
  }

  private void acquire() {
    try {
      if (!lock.tryLock(timeLimit.get().toMillis(), TimeUnit.MILLISECONDS)) {
        throw new MillraceException(
            ErrorCode.BUSY, "image: many others are being converted: try again later");
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted("image: interrupted: try again", e);
    }
  }

  private RunningProgram start() {
    try {
      return sandbox.start(DecoderCommand.request());
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "image decoder: " + e.getMessage() + ": check the node's limits", e);
    }
  }
}
