package dev.millrace.net.duty;

/// The nodes on which a duty (a recurring background task) runs. A standalone node is its own
/// leader and its only gateway.
public enum DutyScope {
  /// The duty runs only on the leader. Its catalog commands are tied to the leader's term, so they
  /// are rejected once another leader has taken over.
  LEADER("the leader", true),
  /// The duty normally runs on the preferred gateway, and occasionally on the others in case that
  /// gateway can't run it. Nothing prevents concurrent runs, so they must be harmless.
  ONE_GATEWAY("one gateway", true),
  GATEWAY("each gateway", true),
  NODE("each node", true),
  /// A gateway starts the duty only when it first has work for it, such as an audit entry to write.
  BUSY_GATEWAY("each gateway, from the first need", false),
  BACKUP_MASTER("the master that makes a backup", false),
  MACHINE("a machine without a cluster", true),
  CLUSTER_LEADER("the leader of a cluster", false),
  MASTER("each master of a cluster", false),
  KEY_HOLDER("each master and gateway of a cluster", false),
  CLUSTER_GATEWAY("each gateway of a cluster", false),
  WORKER("each worker of a cluster", false),
  CLUSTER_NODE("each node of a cluster", false);

  private final String descriptionText;
  private final boolean alwaysOnStandaloneNode;

  DutyScope(String descriptionText, boolean alwaysOnStandaloneNode) {
    this.descriptionText = descriptionText;
    this.alwaysOnStandaloneNode = alwaysOnStandaloneNode;
  }

  public String description() {
    return descriptionText;
  }

  /// Whether a standalone node always runs duties of this scope.
  public boolean runsOnStandaloneNode() {
    return alwaysOnStandaloneNode;
  }
}
