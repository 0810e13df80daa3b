package dev.millrace.net.duty;

/// The nodes on which a duty runs. A standalone node is its own leader and its only gateway.
public enum DutyScope {
  /// The duty runs only on the leader, within a term that fences its commands.
  LEADER("the leader", true),
  /// The duty normally runs on the preferred gateway, and occasionally on the others in case that
  /// gateway can't run it. It isn't fenced, so concurrent runs must be harmless.
  ONE_GATEWAY("one gateway", true),
  GATEWAY("each gateway", true),
  NODE("each node", true),
  BUSY_GATEWAY("each gateway, from the first need", false),
  BACKUP_MASTER("the master that makes a backup", false),
  MACHINE("a machine without a cluster", true),
  CLUSTER_LEADER("the leader of a cluster", false),
  MASTER("each master of a cluster", false),
  KEY_HOLDER("each master and gateway of a cluster", false),
  CLUSTER_GATEWAY("each gateway of a cluster", false),
  WORKER("each worker of a cluster", false),
  CLUSTER_NODE("each node of a cluster", false);

  private final String words;
  private final boolean alwaysOnMachine;

  DutyScope(String words, boolean alwaysOnMachine) {
    this.words = words;
    this.alwaysOnMachine = alwaysOnMachine;
  }

  public String words() {
    return words;
  }

  /// Whether `millrace up` on a machine without a cluster always starts such a duty.
  public boolean alwaysOnMachine() {
    return alwaysOnMachine;
  }
}
