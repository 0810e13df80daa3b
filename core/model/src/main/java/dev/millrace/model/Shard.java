package dev.millrace.model;

import dev.millrace.base.Check;
import java.util.Optional;

/// One position of a striped volume: the data shards come first, then the parity shards.
///
/// A storage node keeps the shards of one position in a volume of their own, under the local
/// numbers of their chunks. So a shard is never taken for that of another position or policy. The
/// number of that volume tells all about it:
///
/// ```
/// bits 62-60  m      bits 59-56  k − 1      bits 55-48  position      bits 47-0  striped volume
/// ```
///
/// @param volume as the catalog and the manifests name it
public record Shard(VolumeId volume, StoragePolicy.Erasure policy, int index) {
  private static final int INDEX_AT = 48;
  private static final int DATA_AT = 56;
  private static final int PARITY_AT = 60;
  private static final long VOLUME_MASK = (1L << INDEX_AT) - 1;

  public Shard {
    Check.that(
        volume.value() <= VOLUME_MASK && index >= 0 && index < policy.members(),
        "shard %d of %s in volume %s",
        index,
        policy,
        volume);
  }

  /// The position whose shards a node keeps in this volume; absent for a volume of whole chunks.
  public static Optional<Shard> in(VolumeId stored) {
    long number = stored.value();
    int parity = (int) (number >>> PARITY_AT);
    int data = (int) (number >>> DATA_AT & 0xf) + 1;
    int index = (int) (number >>> INDEX_AT & 0xff);
    return parity == 0
            || parity > StoragePolicy.Erasure.MOST_PARITY
            || index >= data + parity
            || (number & VOLUME_MASK) == 0
        ? Optional.empty()
        : Optional.of(
            new Shard(
                new VolumeId(number & VOLUME_MASK),
                new StoragePolicy.Erasure(data, parity),
                index));
  }

  /// The volume of the catalog to which a node's volume belongs.
  public static VolumeId owner(VolumeId stored) {
    return in(stored).map(Shard::volume).orElse(stored);
  }

  /// The chunk that is stored under this id, whole or in part.
  public static ChunkId owner(ChunkId stored) {
    return stored.in(owner(stored.volume()));
  }

  /// The volume in which a node keeps these shards.
  public VolumeId stored() {
    return new VolumeId(
        (long) policy.parity() << PARITY_AT
            | (policy.data() - 1L) << DATA_AT
            | (long) index << INDEX_AT
            | volume.value());
  }
}
