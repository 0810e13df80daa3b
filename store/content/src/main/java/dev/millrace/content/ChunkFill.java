package dev.millrace.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Tracks how many frames of a chunk's buffer have been filled and added to the file's MD5, and may
/// therefore be encrypted and sent while the rest is still arriving. A frame is the unit in which a
/// chunk is encrypted. The last frame counts only once the writer has accepted the whole chunk.
/// Thread-safe.
final class ChunkFill {
  /// How long a chunk may go without new frames before it counts as stalled. Storage nodes reserve
  /// memory for a chunk that they are receiving, so they don't wait longer than this.
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  private final int frames;

  @GuardedBy("this")
  private int readyFrames;

  @GuardedBy("this")
  private long lastProgressNanos = Clock.system().nanoTime();

  @GuardedBy("this")
  private boolean abandoned;

  ChunkFill(int frames) {
    this.frames = frames;
  }

  int frames() {
    return frames;
  }

  synchronized void setReadyFrames(int count) {
    readyFrames = count;
    lastProgressNanos = Clock.system().nanoTime();
    notifyAll();
  }

  /// Signals that no more frames will arrive.
  synchronized void abandon() {
    abandoned = true;
    notifyAll();
  }

  synchronized boolean isComplete() {
    return readyFrames == frames;
  }

  /// Whether the chunk is incomplete, and has been abandoned or has received no new frames for
  /// `STALL_TIMEOUT`. `Clock.stretch` lengthens that timeout while this machine is overloaded.
  synchronized boolean isStalled() {
    return !isComplete()
        && (abandoned
            || Clock.system().nanoTime() - lastProgressNanos
                > Clock.system().stretch(STALL_TIMEOUT).toNanos());
  }

  /// Waits up to `atMost` for `count` frames, and returns whether they are ready.
  synchronized boolean await(int count, Duration atMost) {
    long endNanos = Clock.system().nanoTime() + atMost.toNanos();
    try {
      for (long left = atMost.toNanos();
          readyFrames < count && !abandoned && left > 0;
          left = endNanos - Clock.system().nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted("write: interrupted while waiting for its bytes: try again", e);
    }
    return readyFrames >= count;
  }

  /// Waits for `count` frames, however slowly the writer's input arrives.
  ///
  /// @throws MillraceException CANCELLED if the write is abandoned
  synchronized void await(int count) {
    while (!await(count, STALL_TIMEOUT)) {
      if (abandoned) {
        throw InFlightChunks.abandoned();
      }
    }
  }
}
