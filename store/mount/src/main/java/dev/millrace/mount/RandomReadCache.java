package dev.millrace.mount;

import static dev.millrace.mount.BlockCache.BLOCK_BYTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Keeps whole blocks for programs that read a large file in small pieces at random, as a database
/// does. Thread-safe.
///
/// The store decrypts a whole block for each read, but the kernel caches only the pages that it
/// asked for, and a [BlockCache] is too small to keep the rest. Once a file's reader keeps fetching
/// the same blocks again, it saves them outside the heap until it is closed. Nothing is evicted:
/// when the memory has been used up, further blocks are read as before.
///
/// Pushing blocks with `FUSE_NOTIFY_STORE` would wait uninterruptibly for locked pages, so a worker
/// that was killed at that moment could never exit.
public final class RandomReadCache {
  private static final int MAX_SMALL_READ_BYTES = BLOCK_BYTES / 4;

  /// Saving starts after this many repeated fetches, if they are at least one in
  /// [#FETCHES_PER_REPEAT]. A reader that seldom returns to a block would only pay for the copies.
  private static final int MIN_REPEATS = 16;

  private static final int FETCHES_PER_REPEAT = 8;

  /// Memory is taken in slabs of this many blocks.
  private static final int SLAB_BLOCKS = 64;

  private static final long SLAB_BYTES = (long) SLAB_BLOCKS * BLOCK_BYTES;

  private final BlockCache cache;
  private final Semaphore freeSlabs;

  /// @param capacityBytes the memory for all readers together
  public RandomReadCache(BlockCache cache, long capacityBytes) {
    this.cache = cache;
    this.freeSlabs = new Semaphore((int) (capacityBytes / SLAB_BYTES));
  }

  /// Like [BlockCache#open].
  public FileTree.Handle open(long sizeBytes, BlockCache.Source source) {
    return new Reader(sizeBytes, source);
  }

  private final class Reader implements FileTree.Handle {
    private final long sizeBytes;
    private final BlockCache.Source source;
    private final FileTree.Handle blocks;

    /// The blocks at which a fetch has started.
    @GuardedBy("this")
    private final BitSet fetched = new BitSet();

    @GuardedBy("this")
    private long fetches;

    @GuardedBy("this")
    private long repeats;

    @GuardedBy("this")
    private final Map<Long, MemorySegment> saved = new HashMap<>();

    /// Owns the slabs. It is created when saving starts.
    @GuardedBy("this")
    private @Nullable Arena arena;

    @GuardedBy("this")
    private MemorySegment restOfSlab = MemorySegment.NULL;

    @GuardedBy("this")
    private int slabs;

    /// The number of reads that are using the slabs, which can be freed only when it is 0.
    @GuardedBy("this")
    private int users;

    @GuardedBy("this")
    private boolean closed;

    Reader(long sizeBytes, BlockCache.Source source) {
      this.sizeBytes = sizeBytes;
      this.source = source;
      this.blocks = cache.open(sizeBytes, this::fetch);
    }

    private void fetch(long offset, long length, OutputStream sink) {
      countFetch(Math.toIntExact(offset / BLOCK_BYTES));
      source.transferTo(offset, length, sink);
    }

    private synchronized void countFetch(int index) {
      fetches++;
      repeats += fetched.get(index) ? 1 : 0;
      fetched.set(index);
    }

    @Override
    public void read(ByteBuffer target, long offset) {
      if (target.remaining() > MAX_SMALL_READ_BYTES || !beginUsingSlabs()) {
        blocks.read(target, offset);
        return;
      }
      try {
        for (long at = offset; target.hasRemaining() && at < sizeBytes; ) {
          Optional<MemorySegment> block = savedBlock(at / BLOCK_BYTES);
          if (block.isEmpty()) {
            blocks.read(target, at);
            return;
          }
          long from = at % BLOCK_BYTES;
          long length = Math.min(target.remaining(), block.get().byteSize() - from);
          target.put(block.get().asSlice(from, length).asByteBuffer());
          at += length;
        }
      } finally {
        endUsingSlabs();
      }
    }

    /// Returns false if this reader isn't saving blocks.
    @SuppressWarnings("MustBeClosedChecker") // `freeIfUnused` closes the arena
    private synchronized boolean beginUsingSlabs() {
      boolean worthwhile = repeats >= MIN_REPEATS && repeats * FETCHES_PER_REPEAT >= fetches;
      if (closed || (arena == null && !worthwhile)) {
        return false;
      }
      arena = arena == null ? Arena.ofShared() : arena;
      users++;
      return true;
    }

    private synchronized void endUsingSlabs() {
      users--;
      freeIfUnused();
    }

    /// Returns a block, which is first fetched and saved if necessary. The result is empty if there
    /// is no memory for it.
    private Optional<MemorySegment> savedBlock(long index) {
      MemorySegment block;
      synchronized (this) {
        block = saved.get(index);
        if (block != null || !hasSpace()) {
          return Optional.ofNullable(block);
        }
        block = restOfSlab.asSlice(0, Math.min(BLOCK_BYTES, sizeBytes - index * BLOCK_BYTES));
        restOfSlab = restOfSlab.asSlice(BLOCK_BYTES);
      }
      blocks.read(block.asByteBuffer(), index * BLOCK_BYTES);
      synchronized (this) {
        saved.put(index, block);
      }
      return Optional.of(block);
    }

    @GuardedBy("this")
    private boolean hasSpace() {
      if (restOfSlab.byteSize() == 0 && arena != null && freeSlabs.tryAcquire()) {
        slabs++;
        restOfSlab = AnonymousMemory.mapHugePages(SLAB_BYTES, arena).orElse(MemorySegment.NULL);
      }
      return restOfSlab.byteSize() > 0;
    }

    @GuardedBy("this")
    private void freeIfUnused() {
      if (closed && users == 0 && arena != null) {
        arena.close();
        arena = null;
        freeSlabs.release(slabs);
      }
    }

    @Override
    public void close() {
      blocks.close();
      synchronized (this) {
        closed = true;
        freeIfUnused();
      }
    }
  }
}
