package dev.millrace.storage;

import dev.millrace.model.ChunkId;
import dev.millrace.model.NodeId;
import dev.millrace.model.VolumeId;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.ChunkService;
import dev.millrace.volumes.ChunkStore;
import dev.millrace.volumes.Disks;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.SealedChunk;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The chunks of this node, on its own disks. Thread-safe.
public final class StorageNode implements ChunkService {
  private final NodeId node;
  private final ChunkStore store;

  /// Gets the volume of a call, and whether the call writes.
  private final BiConsumer<VolumeId, Boolean> admit;

  /// @param store of the node; stays the caller's
  public StorageNode(NodeId node, ChunkStore store) {
    this(node, store, (_, _) -> {});
  }

  private StorageNode(NodeId node, ChunkStore store, BiConsumer<VolumeId, Boolean> admit) {
    this.node = node;
    this.store = store;
    this.admit = admit;
  }

  /// Refuses calls to a disk that hangs, because they would take the places of calls to the other
  /// disks. In a cluster, their callers can ask another node.
  public static StorageNode inCluster(NodeId node, Disks disks) {
    return new StorageNode(node, disks, disks::requireAnswering);
  }

  @Override
  public NodeId node() {
    return node;
  }

  @Override
  public void put(ChunkContext context, SealedChunk chunk) {
    context.checkDeadline();
    admit.accept(chunk.id().volume(), true);
    store.append(chunk, context.epoch());
  }

  @Override
  public int read(ChunkContext context, ChunkId id, int firstFrame, int frameCount, byte[] target) {
    context.checkDeadline();
    admit.accept(id.volume(), false);
    return store.read(id, firstFrame, frameCount, target);
  }

  @Override
  public Optional<ChunkInfo> stat(ChunkContext context, ChunkId id) {
    context.checkDeadline();
    return store.stat(id);
  }

  @Override
  public void delete(ChunkContext context, ChunkId id) {
    context.checkDeadline();
    admit.accept(id.volume(), true);
    store.delete(id);
  }
}
