package dev.millrace.content;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.model.Content;
import dev.millrace.model.Manifest;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stored;
import dev.millrace.model.WrappedKey;
import dev.millrace.model.WriteOrder;
import dev.millrace.net.BufferPool;
import dev.millrace.net.Catalog;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.VolumeLeases;
import dev.millrace.wire.seal.MasterKeys;
import dev.millrace.wire.seal.RecoveryCodec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Content that is sealed by its writer, spread over volumes, and opened by its reader. All readers
/// and writers share one budget of memory and a few threads for MD5. A caller that is interrupted
/// while it waits gets INTERRUPTED.
public final class SealedContentStore implements ContentStore, AutoCloseable {
  /// Share of the heap that buffers may take when no budget is given, and their bound.
  private static final double HEAP_SHARE = 0.375;

  private static final long MAX_DEFAULT_BUDGET_BYTES = 256 * ByteUnits.MIB;

  private static final long IDLE_SECONDS = 10;

  private final Clock clock;
  private final WritersAtWork writers;
  private final MasterKeys keys;
  private final VolumeMap map;
  private final Members members;
  private final ChunkReads reads;
  private final BufferPool pool;
  private final LeasedPlaces.Tools placing;
  private final SealedContentWriter.Tools tools;

  /// A store with a budget that suits the heap.
  public SealedContentStore(
      Catalog catalog, StorageNodes nodes, VolumeLeases leases, MasterKeys keys, IdSource ids) {
    this(catalog, nodes, leases, keys, ids, Clock.system(), defaultBudgetBytes());
  }

  /// A store.
  ///
  /// @param bufferBudgetBytes of all readers and writers together; at least 24 MiB
  public SealedContentStore(
      Catalog catalog,
      StorageNodes nodes,
      VolumeLeases leases,
      MasterKeys keys,
      IdSource ids,
      Clock clock,
      long bufferBudgetBytes) {

    this.clock = clock;
    this.writers = new WritersAtWork(clock);
    this.keys = keys;
    this.map = new VolumeMap(catalog, nodes, clock, Thread::startVirtualThread);
    this.members = new Members(nodes);
    this.pool = new BufferPool(bufferBudgetBytes);
    this.reads = new ChunkReads(map, nodes, pool);
    this.placing =
        new LeasedPlaces.Tools(catalog, leases, nodes, map, members, new RecoveryCodec(keys), ids);
    this.tools = tools(pool, ids, writers);
  }

  static SealedContentWriter.Tools tools(BufferPool pool, IdSource ids, WritersAtWork writers) {
    ThreadPoolExecutor md5 = digesters(Runtime.getRuntime().availableProcessors());
    return new SealedContentWriter.Tools(pool, ids, () -> new Md5Lane(md5), writers);
  }

  /// Threads that end when they have been idle for a while.
  private static ThreadPoolExecutor digesters(int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // bounded by the buffers
            Thread.ofPlatform().daemon().name("millrace-md5-", 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  static long defaultBudgetBytes() {
    return Math.clamp(
        (long) (Runtime.getRuntime().maxMemory() * HEAP_SHARE),
        BufferPool.MIN_BUDGET_BYTES,
        MAX_DEFAULT_BUDGET_BYTES);
  }

  @Override
  public WrappedKey newDataKey() {
    return keys.newDataKey();
  }

  @Override
  public ContentReader open(Stored stored) {
    return new SealedContentReader(
        reads, pool, clock, keys.unwrap(stored.key()), stored.content(), stored.sizeBytes());
  }

  @Override
  public ContentWriter write(WriteOrder order) {
    return new SealedContentWriter(
        tools,
        order.allowInline(),
        order.md5(),
        keys.unwrap(order.dataKey()),
        new ChunksUnderWay(places(order), members));
  }

  @Override
  public boolean hasAllCopies(Content content, StoragePolicy policy) {
    return !(content instanceof Content.Chunked(Manifest manifest))
        || placing.leases().shortfall(policy, VersionCopies.volumes(manifest)).isEmpty();
  }

  ChunkPlaces places(WriteOrder order) {
    return new LeasedPlaces(placing, order);
  }

  VolumeRows rows() {
    return map;
  }

  Bytes reveal(WrappedKey key) {
    return keys.unwrap(key).reveal();
  }

  @Override
  public void discard(Content content) {
    if (content instanceof Content.Chunked chunked) {
      members.free(map, chunked.manifest().extents());
    }
  }

  /// How long the oldest writer has been at work; absent while there is none. Chunks that were
  /// stored since then may belong to it.
  public Optional<Duration> oldestWriterAge() {
    return writers.oldestAge();
  }

  /// Memory that is lent to readers and writers now.
  public long buffersLentBytes() {
    return pool.lentBytes();
  }

  /// The most memory that was ever lent at once.
  public long buffersMostLentBytes() {
    return pool.mostLentBytes();
  }

  /// Readers and writers that are still at work go on until they end, or until the storage nodes or
  /// the catalog refuse them.
  @Override
  public void close() {
    // Its threads are gone once they are idle.
  }
}
