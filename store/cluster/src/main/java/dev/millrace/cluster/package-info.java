/// The decisions that the leader makes for the whole cluster, such as which nodes are members,
/// where volumes are placed and what must be repaired.
///
/// This package holds the interfaces that other modules use (`MemberRegistry`, `RedundancyControl`,
/// `Credentials` and `KeyRegister`), while the subpackages implement them. Start with
/// `MemberRegistry` and the `member` package.
///
/// It also contains the volume allocation for a standalone node. A writer asks `OpenVolumes` for a
/// lease on a volume. `OpenVolumes` takes the volume from a `VolumePool`, or creates one on the
/// nodes that `VolumePlacement` chooses.
@NullMarked
package dev.millrace.cluster;

import org.jspecify.annotations.NullMarked;
