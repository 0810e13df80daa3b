package dev.millrace.content;

import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.model.ChunkId;
import dev.millrace.model.Stored;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.WriteOrder;
import dev.millrace.net.BufferPool;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.VolumeLeases;
import dev.millrace.wire.ChunkInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Moves content between this process and the volumes. It has no keys: each reader and writer
/// brings its [Custody]. Thread-safe.
public final class Transfers {
  private final Clock clock;
  private final ChunkReads reads;
  private final ActiveReads active;
  private final LeasedPlaces.Tools placing;
  private final SealedContentWriter.Tools writing;

  /// @param rows reads the row of a volume. Its answers are kept
  /// @param pool the memory of all readers and writers
  public Transfers(
      Function<VolumeId, Optional<Volume>> rows,
      StorageNodes nodes,
      VolumeLeases leases,
      BufferPool pool,
      IdSource ids,
      Clock clock) {
    VolumeMap map = new VolumeMap(rows, nodes, clock, Thread::startVirtualThread);
    this.clock = clock;
    this.active = new ActiveReads(clock);
    this.reads = new ChunkReads(map, nodes, pool);
    this.placing = new LeasedPlaces.Tools(leases, nodes, map, new Members(nodes), ids);
    this.writing = SealedContentStore.tools(pool, ids, new WritersAtWork(clock));
  }

  /// As [ContentStore#open].
  public ContentReader open(Stored stored, Custody custody) {
    return open(stored, custody, rows());
  }

  ContentReader open(Stored stored, Custody custody, VolumeRows rows) {
    return active.track(
        stored.content(),
        new SealedContentReader(
            reads.with(rows),
            writing.pool(),
            clock,
            custody.unwrap(stored.readableKey()),
            stored.content(),
            stored.sizeBytes()));
  }

  /// What the readers that were opened here still need.
  public ActiveReads activeReads() {
    return active;
  }

  /// As [ContentStore#write].
  public ContentWriter write(WriteOrder order, Custody custody) {
    return write(order, custody, order.md5() ? Optional.of(Md5Lane.newDigest()) : Optional.empty());
  }

  ContentWriter write(WriteOrder order, Custody custody, Optional<Md5Lane.Digest> digest) {
    return new SealedContentWriter(
        writing,
        order.allowInline(),
        digest,
        custody.unwrap(order.dataKey()),
        new ChunksUnderWay(places(order, custody), placing.members()));
  }

  /// What the members of their volumes know of chunks, in order. Waits for members that are busy.
  ///
  /// @throws dev.millrace.base.MillraceException CHUNK_GONE; CORRUPT_CATALOG for an unknown volume
  public List<ChunkInfo> require(List<ChunkId> chunks) {
    return new RollCall(rows(), placing.nodes()).require(chunks);
  }

  /// As [#require], but it asks each member once, and leaves out the chunks that it does not find.
  public List<ChunkInfo> find(List<ChunkId> chunks) {
    return new RollCall(rows(), placing.nodes()).find(chunks);
  }

  /// Whole chunks as they are stored, for backups.
  public SealedChunks sealedChunks() {
    return new SealedChunks(
        reads, new RollCall(rows(), placing.nodes()), placing.members(), writing.pool());
  }

  /// Deletes chunks at their members. Only masters and gateways get the tokens for that.
  public void delete(List<ChunkId> chunks) {
    placing.members().free(rows(), chunks);
  }

  ChunkPlaces places(WriteOrder order, Custody custody) {
    return new LeasedPlaces(placing, order, custody);
  }

  VolumeMap rows() {
    return placing.map();
  }

  Optional<Duration> oldestWriterAge() {
    return writing.writers().oldestAge();
  }
}
