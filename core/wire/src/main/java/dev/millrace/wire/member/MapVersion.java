package dev.millrace.wire.member;

import dev.millrace.model.cluster.ClusterMap;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;

/// The version of a [ClusterMap] (the leader's list of members), which orders all the maps of a
/// cluster.
///
/// @param lineage increases whenever the catalog is restored or recovered, and takes precedence
///   over `epoch`
/// @param epoch increases with each new map within a lineage
public record MapVersion(long lineage, long epoch) {
  /// The form in which the leader publishes the version.
  public static final Codec<MapVersion> CODEC =
      Codec.of(MemberProto.MapVersion.parser(), MapVersion::message, MapVersion::read);

  public static MapVersion of(ClusterMap map) {
    return new MapVersion(map.lineage(), map.epoch());
  }

  public boolean isAfter(MapVersion other) {
    return lineage != other.lineage ? lineage > other.lineage : epoch > other.epoch;
  }

  MemberProto.MapVersion message() {
    return MemberProto.MapVersion.newBuilder().setLineage(lineage).setEpoch(epoch).build();
  }

  static MapVersion read(MemberProto.MapVersion message) {
    return new MapVersion(message.getLineage(), message.getEpoch());
  }
}
