package dev.millrace.cluster;

import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Redundancy;
import java.util.List;

/// The copies of all chunks, as the leading master counts and moves them. Thread-safe; calls block.
public interface Copies {
  Redundancy redundancy();

  /// Refuses a policy that no bucket can have in this cluster.
  ///
  /// @throws dev.millrace.base.MillraceException PRECONDITION_FAILED
  void admit(StoragePolicy policy);

  /// Begins to move all volumes off a node. Its standing is DRAINED when that is done.
  ///
  /// @throws dev.millrace.base.MillraceException PRECONDITION_FAILED when its data fit nowhere else
  void drain(NodeId node);

  /// Refuses the removal of a node whose copies are still needed.
  ///
  /// @param lost the owner says that the node will not come back, so it need not be drained
  /// @throws dev.millrace.base.MillraceException PRECONDITION_FAILED
  void checkRemoval(NodeId node, boolean lost);

  List<Problem> problems();
}
