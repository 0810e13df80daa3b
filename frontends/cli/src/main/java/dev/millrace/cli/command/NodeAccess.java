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
  /// Connects to the home's running node, or opens the node in this process until the result is
  /// closed. Creates the home if it is missing. Fails with HOME_IN_USE, HOME_VERSION, KEY_MISSING
  /// or KEY_WRONG.
  Millrace open(Path home, LockTimeout waiting);

  /// Makes a disk or sandbox call to the home's own cluster node, which may not serve the API.
  ///
  /// @return empty, without making the call, if the home doesn't belong to a cluster node
  <T> Optional<T> atMember(Path home, Function<Admin, T> call);

  /// Creates the home's folder before a login is saved in it. Fails with PRECONDITION_FAILED if the
  /// login would hide the home's data or node.
  default void prepareLogin(Path home, LockTimeout waiting) {}

  /// Occasionally refreshes the cluster information cached in a home that has no node. Never fails.
  ///
  /// @param open the home's connection, which has just returned a response
  default void refresh(Path home, Millrace open) {}

  /// Whether this installation can run a node. The portable client can only connect to one.
  default boolean runsNodes() {
    return true;
  }

  /// Returns the error for a feature that the portable client doesn't include.
  static MillraceException needsNode(String what) {
    return new MillraceException(
        ErrorCode.UNSUPPORTED,
        what
            + ": this needs a local node, which the portable client doesn't include: run it on a Linux machine with the full Millrace package");
  }

  /// Returns a reader that gets shared files from storage nodes.
  LinkPlan.Reader linkReader();

  /// Returns the interface for running nodes as separate processes.
  Supervision supervision();

  /// The programs that every node has. Needs no home.
  List<InstructionInfo> programs();

  /// Whether the node of a home may have programs of plug-ins. Does not change the home.
  boolean hasPlugins(Path home);

  /// Whether the commands of a home go to a cluster, whose other nodes may have further programs.
  boolean leadsToCluster(Path home);

  /// Whether [#open] would connect to a server instead of opening the home in this process.
  default boolean hasServer(Path home) {
    return leadsToCluster(home);
  }

  /// Runs the home's node until the terminal's interrupts ask it to stop. Throws HOME_IN_USE at
  /// once when a node runs already.
  ///
  /// @return the exit status
  int up(UpRequest request, LockTimeout waiting, Terminal terminal);

  /// Runs this PC as a volunteer for a cluster until the terminal is interrupted. Needs no home.
  ///
  /// @param owner receives a message for the PC's owner whenever the volunteer's activity changes
  void volunteer(VolunteerRequest request, Consumer<String> owner, Terminal terminal);

  /// The settings for running this PC as a volunteer.
  ///
  /// @param controlGroup whether to try to create a cgroup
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
  /// @param limit how long to wait before failing with HOME_IN_USE, or zero not to wait
  /// @param told receives a message about the other process if the wait takes longer than a moment
  /// @param stop aborts the wait with CANCELLED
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

  /// How a home becomes part of a cluster. A home that already belongs to a cluster starts as the
  /// member that it is.
  ///
  /// @param found whether the node becomes the first node of a new cluster
  /// @param token the join token for an existing cluster
  /// @param roles the node's roles, or empty for all permitted roles
  /// @param labels labels to add to the node's existing ones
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

  /// Restores a cluster's catalog from its copies into a master's home. The other nodes must be
  /// running. Fails with PRECONDITION_FAILED if a master still has a catalog.
  ///
  /// @param forced whether to continue without nodes that don't respond, instead of failing with
  ///   UNAVAILABLE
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

  /// Makes this home's master the only voter of its cluster. The node must be stopped. Fails with
  /// HOME_IN_USE, or with PRECONDITION_FAILED if the home isn't a master's or the cluster has a
  /// leader.
  ///
  /// @return the new lineage
  long recoverMasters(Path home, LockTimeout waiting);

  /// Opens a backup with its recovery key. Needs no home. Fails with KEY_WRONG.
  ///
  /// @param variables the standard AWS environment variables, for an S3 target
  BackupReader backup(String target, Map<String, String> variables, String recoveryKey);

  /// Opens a backup with the master keys of a home. Fails with KEY_MISSING.
  BackupReader backup(SealedTarget target, Path home);

  /// The result of a restore, rebuild or undo.
  ///
  /// @param figures named counts in display order, for example `versions` → 17
  /// @param notes messages that the user needs to see
  /// @param failures everything that should have been restored but wasn't
  record CatalogReport(List<Figure> figures, List<String> notes, List<String> failures) {
    public CatalogReport {
      figures = List.copyOf(figures);
      notes = List.copyOf(notes);
      failures = List.copyOf(failures);
    }
  }

  record Figure(String name, long value) {}
}
