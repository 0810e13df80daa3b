package dev.millrace.storage.maintenance;

import dev.millrace.base.MillraceException;
import dev.millrace.model.ChunkId;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shard;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.stripe.ChunkAssembly;
import dev.millrace.volumes.ChunkRepair;
import dev.millrace.volumes.Damage;
import dev.millrace.wire.EncryptedChunk;
import dev.millrace.wire.volume.VolumePart;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supplies a replacement for a damaged chunk by copying it from another node that stores the same
/// volume (another *member*). A damaged erasure-coded shard is reconstructed from the other shards.
public final class MemberRepair implements ChunkRepair {
  private static final Logger LOG = LoggerFactory.getLogger(MemberRepair.class);

  private final NodeId self;
  private final Function<VolumeId, Optional<Volume>> volumeLookup;
  private final StorageNodes nodes;

  public MemberRepair(NodeId self, Catalog catalog, StorageNodes nodes) {
    this(self, volume -> catalog.query(new CatalogQuery.GetVolume(volume)), nodes);
  }

  /// Creates a repair that looks up volumes with `volumeLookup`, for a node that has no catalog.
  public MemberRepair(
      NodeId self, Function<VolumeId, Optional<Volume>> volumeLookup, StorageNodes nodes) {
    this.self = self;
    this.volumeLookup = volumeLookup;
    this.nodes = nodes;
  }

  @Override
  public Optional<EncryptedChunk> repair(Damage damage) {
    ChunkId chunk = damage.chunk();
    if (chunk == null) {
      return Optional.empty();
    }
    // A node keeps erasure-coded shards in a local volume whose id also encodes the shard's
    // position. `Shard.owner` converts a local id to the catalog's id for the volume. `Shard.in`
    // extracts the position, and is empty if the volume holds whole chunks.
    Optional<Volume> volume = volumeLookup.apply(Shard.owner(chunk.volume()));
    if (Shard.in(chunk.volume()).isPresent()) {
      return volume.flatMap(volumeRecord -> decode(chunk, volumeRecord));
    }
    return volume.flatMap(volumeRecord ->
        volumeRecord.members().stream()
            .filter(member -> !member.equals(self))
            .flatMap(member -> copy(ChunkContext.of(volumeRecord.epoch()), chunk, member).stream())
            .findFirst());
  }

  private Optional<EncryptedChunk> decode(ChunkId shard, Volume volumeRecord) {
    try {
      return ChunkAssembly.rebuild(
          shard,
          VolumePart.of(volumeRecord).stream().filter(part -> !part.node().equals(self)).toList(),
          nodes);
    } catch (MillraceException e) {
      LOG.warn("event=repair-failed chunk={} reason=\"{}\"", shard, e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<EncryptedChunk> copy(ChunkContext context, ChunkId chunk, NodeId member) {
    try {
      return nodes.chunks(member).readWhole(context, chunk);
    } catch (MillraceException e) {
      LOG.warn("event=repair-failed chunk={} node={} reason=\"{}\"", chunk, member, e.getMessage());
      return Optional.empty();
    }
  }
}
