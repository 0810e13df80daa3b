package dev.millrace.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.SandboxLevel;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeId;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.ScrubSummary;
import dev.millrace.model.cluster.LedgerReport;
import java.util.List;
import java.util.Optional;

/// The administration of a node: its disks, keys and checks. It is for the owner of the home.
public interface Admin {
  /// Describes the node that answers. [ClusterAdmin#status] has all nodes of a cluster.
  List<NodeInfo> nodes();

  default ClusterAdmin cluster() {
    return new NoCluster();
  }

  /// Takes another folder into service, which should be on a disk of its own. It is made when it
  /// isn't there. A folder of another home is refused.
  DiskInfo addDisk(String path);

  /// Gives up an absent disk, so that the node stops waiting for it. Nothing is deleted, and
  /// [#addDisk] takes the disk in again. The home's own disk is replaced by an empty one. Fails
  /// with PRECONDITION_FAILED for a disk that is there.
  default void removeDisk(String path) {
    throw new MillraceException(
        ErrorCode.UNSUPPORTED, "disks: this node doesn't support removing disks: upgrade the node");
  }

  /// The count of the versions by their copies, on one machine or in a cluster, with the problems
  /// of volumes and disks. Fails with UNSUPPORTED at a node of release 0.2.
  ///
  /// @param current whether to look at the disks first, and to wait for the count
  default LedgerReport ledger(boolean current) {
    throw new MillraceException(
        ErrorCode.UNSUPPORTED,
        "ledger: this node does not offer it: upgrade the node, and restart it");
  }

  /// Makes a new master key and wraps every data key with it.
  KeyRotation rotateKey();

  /// What a rotation did.
  ///
  /// @param masterKeyNumber the new key
  /// @param rewrapped data keys that were wrapped again; file bytes are not touched
  record KeyRotation(int masterKeyNumber, long rewrapped) {}

  /// Reads every chunk of the node that answers, and verifies its CRC32C.
  ScrubSummary scrub();

  /// Scrubs all storage nodes at the same time.
  default List<NodeScrub> scrubAll() {
    return List.of(new NodeScrub(nodes().getFirst().id(), scrub(), Optional.empty()));
  }

  /// The scrub of one node.
  ///
  /// @param failure why it could not be scrubbed
  record NodeScrub(NodeId node, ScrubSummary summary, Optional<String> failure) {}

  /// Tests whether this node can run foreign programs without letting them reach anything else on
  /// its machine. Takes about a second the first time.
  Checkup doctor();

  /// The sandbox level of this node, or nothing if its sandbox can't be used. Like [#doctor], it
  /// takes about a second the first time.
  default Optional<SandboxLevel> sandboxLevel() {
    return Optional.of(doctor()).filter(Checkup::complete).map(Checkup::level);
  }

  /// Lets this node run commands and queries again after its sandbox level has dropped. Fails with
  /// PRECONDITION_FAILED if `level` is not its current level.
  default void acceptSandboxLevel(SandboxLevel level) {
    throw new MillraceException(
        ErrorCode.UNSUPPORTED, "sandbox: this node doesn't support sandbox levels: upgrade it");
  }

  /// What the test found.
  ///
  /// @param sandbox one row for each property of the sandbox
  /// @param level the level that was tested, which is the best that the machine offers
  record Checkup(List<Finding> sandbox, SandboxLevel level) {
    /// Creates the result of a test of the full level.
    public Checkup(List<Finding> sandbox) {
      this(sandbox, SandboxLevel.FULL);
    }

    public Checkup {
      sandbox = List.copyOf(sandbox);
    }

    /// Whether foreign programs can be run.
    public boolean complete() {
      return sandbox.stream().allMatch(finding -> finding.holds() || !finding.needed());
    }
  }

  /// One property.
  ///
  /// @param needed whether programs are refused where it doesn't hold
  /// @param detail what was tried and seen, one line
  /// @param remedy what to do when it doesn't hold, possibly several lines; empty when it holds
  record Finding(String name, boolean holds, boolean needed, String detail, String remedy) {}
}
