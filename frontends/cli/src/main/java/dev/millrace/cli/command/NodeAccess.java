package dev.millrace.cli.command;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.local.StopSignal;
import dev.millrace.client.Admin;
import dev.millrace.client.LinkPlan;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.BackupOperations.SealedTarget;
import dev.millrace.http.client.ClientSocket;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.VolunteerLimits;
import dev.millrace.model.cluster.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Gives the command line access to a node. All failures are `MillraceException`.
public interface NodeAccess {
  /// The node of a home. This is the running node, or one that is opened in this process until it
  /// is closed. Creates the home when it is missing. Fails with HOME_IN_USE, HOME_VERSION,
  /// KEY_MISSING or KEY_WRONG.
  Millrace open(Path home, LockTimeout waiting);

  /// Makes a call about the disks or the sandbox of a cluster's node, which may have no API.
  ///
  /// @return empty when the home is not that of such a node. No call was made then
  <T> Optional<T> atMember(Path home, Function<Admin, T> call);

  /// Creates the folder of a home that is to get a login. Fails with PRECONDITION_FAILED when the
  /// login would hide data or a node.
  default void prepareLogin(Path home, LockTimeout waiting) {}

  /// Renews from time to time what a home without a node knows of its cluster. Never fails.
  ///
  /// @param open the node of this home, which has just answered
  default void refresh(Path home, Millrace open) {}

  /// Whether this installation can run a node. The portable client can only connect to one.
  default boolean runsNodes() {
    return true;
  }

  /// The failure for something that the portable client leaves out.
  static MillraceException needsNode(String what) {
    return new MillraceException(
        ErrorCode.UNSUPPORTED,
        what
            + ": this needs a local node, which the portable client doesn't include: run it on a Linux machine with the full Millrace package");
  }

  /// Returns a reader that gets shared files from storage nodes.
  LinkPlan.Reader linkReader();

  /// Runs nodes as processes of their own.
  Supervision supervision();

  /// The programs that every node has. Needs no home.
  List<InstructionInfo> programs();

  /// Whether the node of a home may have programs of plug-ins. Does not change the home.
  boolean hasPlugins(Path home);

  /// Whether the commands of a home go to a cluster, whose other nodes may have further programs.
  boolean leadsToCluster(Path home);

  /// Whether [#open] would connect to a server, instead of opening the home in this process.
  default boolean hasServer(Path home) {
    return leadsToCluster(home);
  }

  /// Runs the home's node until the terminal's interrupts ask it to stop. Throws HOME_IN_USE at
  /// once when a node runs already.
  ///
  /// @return the exit status
  int up(UpRequest request, LockTimeout waiting, Terminal terminal);

  /// Lends this PC to a cluster until the terminal's interrupts ask it to stop. Needs no home.
  ///
  /// @param owner gets a line whenever the PC does something else
  void volunteer(VolunteerRequest request, Consumer<String> owner, Terminal terminal);

  /// How to lend a PC.
  ///
  /// @param controlGroup whether to try to make one
  record VolunteerRequest(
      ClientSocket.Address gateway, String token, VolunteerLimits limits, boolean controlGroup) {
    /// Leaves the token out: it is a secret.
    @Override
    public String toString() {
      return "VolunteerRequest[" + gateway + ", " + limits + "]";
    }
  }

  /// How long a command waits for a home that another process has open.
  ///
  /// @param limit after this time: HOME_IN_USE; zero for no waiting
  /// @param told gets a message about the other process when the wait takes longer than a moment
  /// @param stop ends the wait; CANCELLED
  record LockTimeout(Duration limit, Consumer<String> told, StopSignal stop) {
    /// No waiting.
    public static LockTimeout none() {
      return new LockTimeout(Duration.ZERO, _ -> {}, new StopSignal());
    }
  }

  /// How to run a node.
  ///
  /// @param settings replace those in `millrace.toml`, by key
  record UpRequest(Path home, Map<String, String> settings, ClusterOptions clusterOptions) {
    public UpRequest {
      settings = Map.copyOf(settings);
    }
  }

  /// How a home becomes a part of a cluster. A home that is one already starts as what it is.
  ///
  /// @param found whether it becomes the first node of a new cluster
  /// @param token with which it joins a cluster
  /// @param roles empty for all that it may have
  /// @param labels added to those that it has
  record ClusterOptions(
      boolean found, Optional<String> token, Set<Role> roles, Map<String, String> labels) {
    /// The options of a plain `millrace up`.
    public static final ClusterOptions NONE =
        new ClusterOptions(false, Optional.empty(), Set.of(), Map.of());

    public ClusterOptions {
      roles = Set.copyOf(roles);
      labels = Map.copyOf(labels);
    }

    /// Leaves the token out: it is a secret.
    @Override
    public String toString() {
      return "ClusterOptions[" + roles + ", " + labels + "]";
    }
  }

  /// Restores the catalog from its copies in the volumes; no node may run. Fails with HOME_IN_USE;
  /// CORRUPT_CATALOG when there is no copy; INVALID_ARGUMENT when no copy is old enough, or when
  /// the catalog is complete and newer than its copies.
  ///
  /// @param upTo restores the state at this moment; absent for the newest state
  CatalogReport restoreCatalog(Path home, Optional<Instant> upTo, LockTimeout waiting);

  /// Restores the catalog of a cluster from its copies, at the home of a master. The other nodes
  /// must run. Fails with PRECONDITION_FAILED when a master still has a catalog.
  ///
  /// @param forced whether to go on without nodes that do not answer. Otherwise this is UNAVAILABLE
  CatalogReport restoreCluster(
      Path home, Optional<Instant> upTo, boolean forced, LockTimeout waiting);

  /// Rebuilds the catalog from the chunks alone; no node may run. Fails with HOME_IN_USE or
  /// KEY_MISSING.
  ///
  /// @param forced whether to rebuild even if the catalog is complete or there is a copy of it.
  ///   Otherwise this is INVALID_ARGUMENT
  CatalogReport rebuildCatalog(Path home, boolean forced, LockTimeout waiting);

  /// Puts back a catalog that a restore or rebuild replaced; no node may run. Fails with
  /// HOME_IN_USE, with CORRUPT_CATALOG, or with NO_SUCH_FILE when there is none.
  ///
  /// @param replaced the name of its folder; absent for the one that was replaced last
  CatalogReport undoCatalog(Path home, Optional<String> replaced, LockTimeout waiting);

  /// Makes this home's master the only voter of its cluster; no node may run. HOME_IN_USE;
  /// PRECONDITION_FAILED when the home is not a master's, or the cluster has a leader.
  ///
  /// @return the new lineage
  long recoverMasters(Path home, LockTimeout waiting);

  /// Opens a backup with its recovery key. Needs no home. Fails with KEY_WRONG.
  ///
  /// @param variables those of the AWS tools, for an S3 server
  BackupReader backup(String target, Map<String, String> variables, String recoveryKey);

  /// Opens a backup with the master keys of a home. Fails with KEY_MISSING.
  BackupReader backup(SealedTarget target, Path home);

  /// The result of a restore, rebuild or undo.
  ///
  /// @param figures by name, in order, for example `versions` → 17
  /// @param notes messages that a person must know
  /// @param failures names everything that should have been restored and was not
  record CatalogReport(List<Figure> figures, List<String> notes, List<String> failures) {
    public CatalogReport {
      figures = List.copyOf(figures);
      notes = List.copyOf(notes);
      failures = List.copyOf(failures);
    }
  }

  /// A named number.
  record Figure(String name, long value) {}
}
