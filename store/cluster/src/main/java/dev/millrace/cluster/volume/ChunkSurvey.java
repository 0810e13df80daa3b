package dev.millrace.cluster.volume;

import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.wire.volume.ChunkSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A snapshot of one volume's chunks, according to the catalog and to each queried node.
///
/// @param named the chunks that versions and jobs reference
/// @param held the intact chunks on each node
record ChunkSurvey(ChunkSet named, Map<NodeId, ChunkSet> held) {
  /// Queries the catalog first and then the nodes, so that a chunk committed in between can't
  /// appear to be missing. A chunk freed in between can, so any difference is checked with a second
  /// catalog query.
  static ChunkSurvey take(
      Volume row, List<StorageHost> hosts, Catalog catalog, StorageControl storage) {
    VolumeId volume = row.id();
    ChunkSet named = named(volume, catalog);
    Map<NodeId, ChunkSet> held = new LinkedHashMap<>();
    hosts.forEach(
        host -> held.put(host.id(), storage.at(host.id()).census(row.storedAs(host.id()), named)));
    boolean differs = held.values().stream().anyMatch(chunks -> !named.minus(chunks).isEmpty());
    return new ChunkSurvey(differs ? named.intersection(named(volume, catalog)) : named, held);
  }

  static ChunkSet named(VolumeId volume, Catalog catalog) {
    return ChunkSet.listed(after -> catalog.query(new CatalogQuery.ListChunks(volume, after)));
  }

  ChunkSet at(NodeId node) {
    return held.getOrDefault(node, ChunkSet.EMPTY);
  }

  /// Returns the chunks that any of these nodes has.
  ChunkSet atAny(Collection<NodeId> nodes) {
    return nodes.stream().map(this::at).reduce(ChunkSet.EMPTY, ChunkSet::plus);
  }

  ChunkSet anywhere() {
    return atAny(held.keySet());
  }

  /// Returns the chunks that every member of the volume should have: all chunks on any member,
  /// committed or not, and any referenced chunks that only nodes outside the volume still have.
  ChunkSet wanted(Volume row) {
    return atAny(row.members()).plus(named.intersection(anywhere()));
  }

  /// Summarises this survey as the volume's [CensusResult].
  ///
  /// @param hosts the nodes' states from before the survey
  CensusResult count(Volume row, List<StorageHost> hosts, long fingerprint, long nowNanos) {
    Map<NodeId, CensusResult.Copy> copies = new HashMap<>();
    hosts.forEach(
        host -> copies.put(host.id(), CensusResult.Copy.at(host, row, named, at(host.id()))));
    // A write is acknowledged only once all members have it, so only these chunks can still be
    // committed.
    ChunkSet acknowledged =
        row.members().stream()
            .filter(held::containsKey)
            .map(this::at)
            .reduce(anywhere(), ChunkSet::intersection);
    boolean closedToWrites =
        row.state() != Volume.State.OPEN
            && !hosts.isEmpty()
            && hosts.stream()
                .flatMap(host -> host.holding(row).stream())
                .noneMatch(copy -> copy.epoch().open());
    return new CensusResult(
        row.epoch(),
        fingerprint,
        nowNanos,
        named.size(),
        named.minus(ChunkSet.inAtLeast(row.policy().needed(), held.values())).size(),
        closedToWrites && acknowledged.minus(named).isEmpty(),
        copies);
  }
}
