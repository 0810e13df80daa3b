package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Content;
import dev.millrace.model.Manifest;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shortfall;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.VolumeId;
import java.util.Optional;
import java.util.Set;

/// Where writers get volumes to write to. The leading master decides where volumes are and which of
/// them take writes. Thread-safe; calls block. See decision 24.
public interface VolumeLeases {
  /// A lease of a volume that takes writes. Calls that follow each other get different volumes
  /// where there are several, so that all disks have work.
  ///
  /// @param avoid nodes that have just failed the caller: their volumes are given out only when
  ///   there is no other
  /// @throws dev.millrace.base.MillraceException DISK_FULL when no volume takes writes and none can
  ///   be made; UNAVAILABLE
  VolumeLease open(StoragePolicy policy, Set<NodeId> avoid);

  /// Leases a volume as [#open] does, for a single small chunk. Callers that come at the same time
  /// may get the same volume, so that their chunks can share requests and syncs.
  default VolumeLease openShared(StoragePolicy policy, Set<NodeId> avoid) {
    return open(policy, avoid);
  }

  /// Leases a volume as [#open] does, without the nodes that this writer can't reach, even where a
  /// copy is missing then.
  default VolumeLease openFor(NodeId writer, StoragePolicy policy, Set<NodeId> avoid) {
    return open(policy, avoid);
  }

  /// Tells that a member did not take a chunk. What becomes of the volume is the leading master's
  /// decision; the caller asks for another lease. Does not fail.
  ///
  /// @param reason the code of the member's failure
  void report(VolumeLease lease, NodeId member, ErrorCode reason);

  /// The policy of a bucket for which none was chosen: as many copies as there are nodes that fail
  /// apart, three at most.
  StoragePolicy defaultPolicy();

  /// Refuses a policy that no bucket can have here. Only a cluster stores stripes.
  ///
  /// @throws MillraceException INVALID_ARGUMENT outside a cluster; PRECONDITION_FAILED in one that
  ///   is too small
  default void admit(StoragePolicy policy) {
    if (policy instanceof StoragePolicy.Erasure) {
      throw MillraceException.invalid(
          "policy %s: it needs a cluster of %s machines, but this is a standalone node: start one with 'millrace up --cluster', or choose replicated(1)"
              .formatted(policy, policy.members()));
    }
  }

  /// What the worst of these volumes lacks of the copies that a policy asks for. Only a cluster
  /// counts copies.
  default Optional<Shortfall> shortfall(StoragePolicy policy, Set<VolumeId> volumes) {
    return Optional.empty();
  }

  /// Whether content has all the copies that a policy asks for.
  default boolean hasAllCopies(Content content, StoragePolicy policy) {
    return !(content instanceof Content.Chunked(Manifest manifest))
        || (shortfall(policy, manifest.volumes()).isEmpty() && !losses().affect(content));
  }

  /// What is known to be lost of the chunks in the volumes.
  default LostChunks losses() {
    return LostChunks.NONE;
  }
}
