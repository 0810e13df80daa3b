package dev.millrace.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Waits;
import dev.millrace.model.Volume;
import dev.millrace.wire.ChunkBatch;
import dev.millrace.wire.SealedChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Puts the small chunks of many writers together. While a batch is on its way to a volume, the
/// chunks for this volume wait, and together they make the next batch. A lone chunk never waits.
/// All chunks of a batch have the same outcome. Thread-safe.
final class ChunkBatcher {
  /// Stores a batch at all members, and returns those that failed.
  interface Sender {
    List<MemberFailure> put(Volume volume, ChunkBatch batch, long patienceNanos);
  }

  private final Sender sender;
  private final Duration longestWait;

  /// Only volumes with a batch that has not ended.
  @GuardedBy("this")
  private final Map<Volume, Lane> lanes = new HashMap<>();

  private static final class Lane {
    /// Batches that have not ended, with the open one.
    int batches;

    /// The batch that still takes chunks.
    @Nullable Batch open;
  }

  /// Its fields change under the batcher's lock, and only while it is open.
  private final class Batch {
    final List<SealedChunk> chunks = new ArrayList<>();
    final CountDownLatch turn = new CountDownLatch(1);
    final FutureTask<List<MemberFailure>> outcome;
    int sizeBytes;
    long patienceNanos;

    Batch(Volume volume, Lane lane) {
      outcome = new FutureTask<>(() -> send(volume, lane, this));
    }

    boolean hasRoomFor(SealedChunk chunk) {
      return chunks.size() < ChunkBatch.MOST_CHUNKS
          && sizeBytes + ChunkBatch.sizeBytes(chunk) <= ChunkBatch.MOST_BYTES;
    }
  }

  /// @param longestWait for an earlier batch, which may hang until its deadline
  ChunkBatcher(Sender sender, Duration longestWait) {
    this.sender = sender;
    this.longestWait = longestWait;
  }

  /// As [Members#put]. An interrupt does not end it, because the batch uses the chunk's buffer.
  List<MemberFailure> put(Volume volume, SealedChunk chunk, long patienceNanos) {
    FutureTask<List<MemberFailure>> outcome = add(volume, chunk, patienceNanos).outcome;
    Waiting.forEnd(outcome)
        .ifPresent(thrown -> {
          throw MemberFailure.reason(thrown);
        });
    return outcome.resultNow();
  }

  private synchronized Batch add(Volume volume, SealedChunk chunk, long patienceNanos) {
    Lane lane = lanes.computeIfAbsent(volume, _ -> new Lane());
    Batch batch = lane.open;
    if (batch == null || !batch.hasRoomFor(chunk)) {
      releaseOpen(lane);
      batch = new Batch(volume, lane);
      Thread.ofVirtual().name("millrace-batch").start(batch.outcome);
      lane.open = batch;
      if (++lane.batches == 1) {
        releaseOpen(lane);
      }
    }
    batch.chunks.add(chunk);
    batch.sizeBytes += ChunkBatch.sizeBytes(chunk);
    batch.patienceNanos = Math.max(batch.patienceNanos, patienceNanos);
    return batch;
  }

  /// Lets the open batch go. It takes chunks until its thread runs.
  private static void releaseOpen(Lane lane) {
    if (lane.open != null) {
      lane.open.turn.countDown();
    }
  }

  private List<MemberFailure> send(Volume volume, Lane lane, Batch batch) {
    try {
      Waits.uninterrupted(() -> {
        var _ = batch.turn.await(longestWait.toNanos(), TimeUnit.NANOSECONDS);
      });
      close(lane, batch);
      return sender.put(volume, new ChunkBatch(batch.chunks), batch.patienceNanos);
    } finally {
      ended(volume, lane);
    }
  }

  private synchronized void close(Lane lane, Batch batch) {
    if (batch.equals(lane.open)) {
      lane.open = null;
    }
  }

  private synchronized void ended(Volume volume, Lane lane) {
    releaseOpen(lane);
    if (--lane.batches == 0) {
      lanes.remove(volume);
    }
  }
}
