package dev.millrace.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Digests;
import dev.millrace.base.Limits;
import dev.millrace.base.Text;
import dev.millrace.wire.EncryptedChunk;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Computes the MD5 of one stream in the background, in order. The caller queues ranges of bytes,
/// called steps. Each executor task digests a single step, so that many streams share a few threads
/// fairly. The queue can't grow without limit, because each step holds one of the writer's buffers.
final class AsyncMd5 {
  /// An incremental MD5 computation.
  interface Digest {
    void update(byte[] source, int offset, int length);

    /// The result in hexadecimal.
    String hex();
  }

  private record JdkDigest(MessageDigest md5) implements Digest {
    @Override
    public void update(byte[] source, int offset, int length) {
      md5.update(source, offset, length);
    }

    @Override
    public String hex() {
      return Text.hex(md5.digest());
    }
  }

  /// A range of a buffer that is waiting to be digested.
  ///
  /// @param after runs when the step is done, on the MD5 thread
  @SuppressWarnings("ArrayRecordComponent") // bulk bytes in a borrowed buffer; never compared
  private record Step(byte[] buffer, int from, int to, Runnable after) {}

  private final Executor executor;
  private final Digest digest;

  @GuardedBy("this")
  private final Deque<Step> steps = new ArrayDeque<>();

  /// Whether a task that processes the queued steps is scheduled or running.
  @GuardedBy("this")
  private boolean running;

  AsyncMd5(Executor executor, Digest digest) {
    this.executor = executor;
    this.digest = digest;
  }

  /// Returns the fastest digest, which suits a stream that doesn't need to be resumed later.
  static Digest newDigest() {
    return new JdkDigest(Digests.md5());
  }

  /// Queues the plaintext bytes `from` to `to` of a chunk's buffer for digesting. The buffer is
  /// divided into frames, the units of encryption, with a gap after each for its authentication
  /// tag. The offsets don't count those gaps.
  void add(byte[] buffer, int from, int to, Runnable after) {
    if (enqueue(new Step(buffer, from, to, after))) {
      executor.execute(this::digestNextStep);
    }
  }

  private synchronized boolean enqueue(Step step) {
    steps.add(step);
    boolean idle = !running;
    running = true;
    return idle;
  }

  private void digestNextStep() {
    Step step = poll();
    if (step != null) {
      update(step.buffer(), step.from(), step.to());
      step.after().run();
      executor.execute(this::digestNextStep);
    }
  }

  private synchronized @Nullable Step poll() {
    Step step = steps.poll();
    running = step != null;
    return step;
  }

  /// Digests bytes immediately on the caller's thread. May be called only before the first [#add],
  /// or after all queued steps have finished.
  void update(byte[] buffer, int from, int to) {
    for (int at = from; at < to; ) {
      int inFrame = at % Limits.FRAME_BYTES;
      int length = Math.min(to - at, Limits.FRAME_BYTES - inFrame);
      // Convert the plaintext offset to a buffer offset, which includes the earlier frames' gaps.
      digest.update(
          buffer, at / Limits.FRAME_BYTES * EncryptedChunk.ENCRYPTED_FRAME_BYTES + inFrame, length);
      at += length;
    }
  }

  /// Returns the digest in hexadecimal. Call it once, after all queued steps have finished.
  String finish() {
    return digest.hex();
  }
}
