package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.BlockOutput;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// Turns the small reads of the kernel into few ranged reads of stored files. Thread-safe.
///
/// A block is one frame, which is the least that the store reads. A read at a random place fetches
/// only its blocks. When a file is read in order, further blocks are fetched in the background, up
/// to twice as many as were read. A block is dropped when all of it was read, because the kernel
/// keeps it then.
public final class BlockCache {
  static final int BLOCK_BYTES = Limits.FRAME_BYTES;

  /// The most blocks ahead of one reader. They come in two requests.
  private static final int MAX_AHEAD = 512;

  /// The number of blocks that are read in order before any is fetched ahead.
  private static final int AHEAD_AFTER = 2;

  private static final int RANGES_AHEAD_AFTER = 16;

  /// The kernel sends several reads at once, so they arrive out of order by up to this many reads.
  private static final int DISORDER = 4;

  /// The bytes of a file that never changes. Thread-safe.
  @FunctionalInterface
  public interface Source {
    /// Writes exactly these bytes, or fails. Ends by a deadline.
    void transferTo(long offset, long length, OutputStream sink);
  }

  private record Key(Reader reader, long index) {}

  /// A block of a file. Its fields are guarded by the cache's lock.
  private static final class Block {
    final Key key;
    final int length;
    final CountDownLatch settled = new CountDownLatch(1);

    /// The bytes are null before the block has arrived, and after it was dropped.
    byte @Nullable [] bytes;

    @Nullable RuntimeException failure;
    long readBytes;

    Block(Key key, int length) {
      this.key = key;
      this.length = length;
    }
  }

  private final int capacity;

  /// The least recently used block is first.
  @GuardedBy("this")
  private final Map<Key, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("this")
  private final Deque<byte[]> free = new ArrayDeque<>();

  @GuardedBy("this")
  private int awaited;

  /// The readers that read in order. They share the capacity.
  @GuardedBy("this")
  private int streams;

  public BlockCache(long capacityBytes) {
    this.capacity = (int) (capacityBytes / BLOCK_BYTES);
  }

  /// Opens a file, and fetches nothing yet.
  public FileTree.Handle open(long sizeBytes, Source source) {
    return new Reader(sizeBytes, source, AHEAD_AFTER);
  }

  /// Opens a file for a program that picks ranges, such as the columns of a Parquet file. A few of
  /// them that are close together don't count as reading in order.
  public FileTree.Handle openForRanges(long sizeBytes, Source source) {
    return new Reader(sizeBytes, source, RANGES_AHEAD_AFTER);
  }

  @GuardedBy("this")
  private Block expect(Reader reader, long index) {
    for (Iterator<Block> old = blocks.values().iterator();
        blocks.size() >= capacity && old.hasNext(); ) {
      Block block = old.next();
      if (block.bytes != null) {
        old.remove();
        recycle(block);
      }
    }
    int length = (int) Math.min(BLOCK_BYTES, reader.sizeBytes - index * BLOCK_BYTES);
    Block block = new Block(new Key(reader, index), length);
    blocks.put(block.key, block);
    awaited++;
    return block;
  }

  @GuardedBy("this")
  private void recycle(Block block) {
    if (block.bytes != null) {
      free.push(block.bytes);
      block.bytes = null;
    }
  }

  private synchronized byte[] buffer() {
    return free.isEmpty() ? new byte[BLOCK_BYTES] : free.pop();
  }

  /// Ends the wait for a block, with its bytes or with a failure. Only the first call counts.
  private synchronized void settle(
      Block block, byte @Nullable [] bytes, @Nullable RuntimeException failure) {
    if (block.settled.getCount() == 0) {
      return;
    }
    awaited--;
    block.bytes = bytes;
    block.failure = failure;
    if (failure != null || block.key.reader().closed) {
      blocks.remove(block.key);
      recycle(block);
    }
    block.settled.countDown();
  }

  /// Copies nothing when the block was dropped in the meantime.
  private synchronized void copy(Block block, int from, ByteBuffer target) {
    if (block.failure != null) {
      throw block.failure;
    }
    if (block.bytes != null) {
      int count = Math.min(target.remaining(), block.length - from);
      target.put(block.bytes, from, count);
      block.readBytes += count;
      if (block.readBytes >= block.length) {
        blocks.remove(block.key);
        recycle(block);
      }
    }
  }

  /// A reader of one file. Its fields that change are guarded by the cache's lock.
  private final class Reader implements FileTree.Handle {
    private final long sizeBytes;
    private final Source source;
    private final int aheadAfter;

    /// The first and the highest block of the reads in order.
    private long first;

    private long highest;

    /// The block after those that were asked for ahead.
    private long aheadEnd;

    private boolean streaming;
    private boolean closed;

    Reader(long sizeBytes, Source source, int aheadAfter) {
      this.aheadAfter = aheadAfter;
      this.sizeBytes = sizeBytes;
      this.source = source;
    }

    @Override
    public void read(ByteBuffer target, long offset) {
      long start = offset - target.position();
      int disorder = DISORDER * Math.ceilDiv(target.remaining(), BLOCK_BYTES);
      long last = (Math.min(offset + target.remaining(), sizeBytes) - 1) / BLOCK_BYTES;
      for (long at = offset;
          target.hasRemaining() && at < sizeBytes;
          at = start + target.position()) {
        Block block = find(at / BLOCK_BYTES, last, disorder);
        Waits.uninterrupted(block.settled::await);
        copy(block, (int) (at % BLOCK_BYTES), target);
      }
    }

    /// Fetches a missing block together with the missing ones after it, up to `last`.
    private Block find(long index, long last, int disorder) {
      Block block;
      List<Block> missing = new ArrayList<>();
      List<Block> ahead;
      synchronized (BlockCache.this) {
        Block known = blocks.get(new Key(this, index));
        for (long next = index; next <= last && !blocks.containsKey(new Key(this, next)); next++) {
          missing.add(expect(this, next));
        }
        block = known == null ? missing.getFirst() : known;
        follow(index, disorder);
        ahead = ahead();
      }
      if (!ahead.isEmpty()) {
        Thread.ofVirtual().name("mount-read-ahead").start(() -> fetch(ahead));
      }
      if (!missing.isEmpty()) {
        fetch(missing);
      }
      return block;
    }

    @GuardedBy("BlockCache.this")
    private void follow(long index, int disorder) {
      if (Math.abs(index - highest) > disorder) {
        first = index;
        highest = index;
        aheadEnd = 0;
      }
      highest = Math.max(highest, index);
      stream(highest - first >= aheadAfter);
    }

    @GuardedBy("BlockCache.this")
    private void stream(boolean now) {
      streams += Boolean.compare(now, streaming);
      streaming = now;
    }

    /// The next run of blocks to fetch. There is one when half of the window was read.
    @GuardedBy("BlockCache.this")
    private List<Block> ahead() {
      if (!streaming) {
        return List.of();
      }
      long share = Math.clamp(capacity / (2L * streams), 2, MAX_AHEAD);
      long half = Math.min(highest - first, share / 2);
      long from = Math.max(aheadEnd, highest + 1);
      if (from > highest + half || awaited + half > capacity / 2) {
        return List.of();
      }
      long end = Math.min(from + half, Math.ceilDiv(sizeBytes, BLOCK_BYTES));
      List<Block> run = new ArrayList<>();
      for (long next = from; next < end && !blocks.containsKey(new Key(this, next)); next++) {
        run.add(expect(this, next));
      }
      aheadEnd = from + Math.max(1, run.size());
      return run;
    }

    private void fetch(List<Block> run) {
      RuntimeException failure = null;
      try {
        long length = run.stream().mapToLong(block -> block.length).sum();
        source.transferTo(run.getFirst().key.index() * BLOCK_BYTES, length, new Filler(run));
      } catch (RuntimeException e) {
        failure = e;
      } finally {
        for (Block block : run) {
          if (block.settled.getCount() > 0) {
            settle(block, null, failure == null ? endedEarly() : failure);
          }
        }
      }
    }

    @Override
    public void close() {
      synchronized (BlockCache.this) {
        closed = true;
        stream(false);
        for (Iterator<Block> all = blocks.values().iterator(); all.hasNext(); ) {
          Block block = all.next();
          if (block.key.reader() == this && block.bytes != null) {
            all.remove();
            recycle(block);
          }
        }
      }
    }
  }

  private static MillraceException endedEarly() {
    return new MillraceException(
        ErrorCode.IO_ERROR, "stored file: fewer bytes were received than requested: read it again");
  }

  /// Cuts a stream into the blocks of a run. Not thread-safe.
  private final class Filler extends BlockOutput {
    private final Deque<Block> left;
    private byte @Nullable [] bytes;
    private int filled;

    Filler(List<Block> run) {
      this.left = new ArrayDeque<>(run);
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      for (int done = 0; done < length; ) {
        Block block = left.getFirst();
        byte[] target = bytes == null ? buffer() : bytes;
        int count = Math.min(length - done, block.length - filled);
        System.arraycopy(source, offset + done, target, filled, count);
        done += count;
        filled += count;
        bytes = target;
        if (filled == block.length) {
          settle(left.removeFirst(), target, null);
          bytes = null;
          filled = 0;
        }
      }
    }
  }
}
