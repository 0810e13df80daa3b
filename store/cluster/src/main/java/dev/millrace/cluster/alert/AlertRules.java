package dev.millrace.cluster.alert;

import dev.millrace.base.Text;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.NodeStatus;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.model.cluster.Redundancy;
import dev.millrace.model.cluster.Role;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a person must be told of. Each alert has a key and a sentence. Pure.
///
/// An alert that holds ends only when its cause is known to be gone. So a new leader that has not
/// counted yet, or has not heard of a node, ends none.
public final class AlertRules {
  private static final String FILES = "files-endangered";
  private static final String MACHINE = "machine-lost/";
  private static final String DISK = "disk-full/";
  private static final String ABSENT = "disk-absent/";

  /// A disk is nearly full below this share of its room, and until it is above the second.
  private static final double FULL_BELOW = 0.10;

  private static final double FULL_UNTIL = 0.15;

  private AlertRules() {}

  /// The alerts that hold in a cluster.
  ///
  /// @param before the alerts that hold so far
  public static Map<String, String> ofCluster(ClusterStatus status, Map<String, String> before) {
    Map<String, String> alerts = new TreeMap<>();
    addFiles(status.redundancy(), before, alerts);
    for (NodeStatus node : status.nodes()) {
      Member member = node.member();
      String id = member.id().brief();
      String machine = "machine " + Text.printable(member.machine()) + " (node " + id + ")";
      if (member.liveness() == Liveness.LOST) {
        alerts.put(MACHINE + id, machine + " is lost");
      } else if (member.liveness() != Liveness.OPEN || node.usage().equals(NodeUsage.UNKNOWN)) {
        keep(before, MACHINE + id, alerts);
      }
      if (node.usage().disks().isEmpty()) {
        keep(before, DISK + id, alerts);
        keep(before, ABSENT + id, alerts);
      }
      addDisks(id, machine, node.usage().disks(), before, alerts);
      if (member.has(Role.STORAGE)) {
        addAbsent(id, machine, node.usage().disks(), alerts);
      }
    }
    return alerts;
  }

  /// The alerts that hold in a home that is not a part of a cluster.
  public static Map<String, String> ofMachine(
      List<NodeInfo> nodes, Redundancy ledger, Map<String, String> before) {
    Map<String, String> alerts = new TreeMap<>();
    addFiles(ledger, before, alerts);
    for (NodeInfo node : nodes) {
      String machine = "machine " + Text.printable(node.host());
      if (node.damagedChunks() > 0) {
        alerts.putIfAbsent(FILES, "files are at risk: " + machine + " has damaged chunks");
      }
      addDisks(node.id().brief(), machine, node.disks(), before, alerts);
      addAbsent(node.id().brief(), machine, node.disks(), alerts);
    }
    return alerts;
  }

  /// A count that is not final takes unknown copies for good, so its losses are real.
  private static void addFiles(
      Redundancy ledger, Map<String, String> before, Map<String, String> alerts) {
    if (ledger.lost() > 0 || (!ledger.counting() && ledger.atRisk() > 0)) {
      alerts.put(
          FILES,
          "files need attention: " + ledger.lost() + " lost, " + ledger.atRisk() + " at risk");
    } else if (ledger.counting()) {
      keep(before, FILES, alerts);
    }
  }

  /// The id of an absent disk may not be known, so its path is the key. A key has no spaces.
  private static void addAbsent(
      String node, String machine, List<DiskInfo> disks, Map<String, String> alerts) {
    for (DiskInfo disk : disks) {
      if (disk.absent()) {
        String path = Text.printable(disk.path());
        alerts.put(
            ABSENT + node + path.replace(" ", "%20"),
            "disk " + path + " of " + machine + " is absent");
      }
    }
  }

  private static void addDisks(
      String node,
      String machine,
      List<DiskInfo> disks,
      Map<String, String> before,
      Map<String, String> alerts) {
    for (DiskInfo disk : disks) {
      String key = DISK + node + "/" + disk.id();
      long roomBytes = disk.capacityBytes() - disk.headRoomBytes();
      if (disk.freeBytes() - disk.headRoomBytes()
          < roomBytes * (before.containsKey(key) ? FULL_UNTIL : FULL_BELOW)) {
        alerts.put(
            key, "disk " + Text.printable(disk.path()) + " of " + machine + " is nearly full");
      }
    }
  }

  private static void keep(Map<String, String> before, String prefix, Map<String, String> alerts) {
    before.forEach((key, text) -> {
      if (key.startsWith(prefix)) {
        alerts.put(key, text);
      }
    });
  }
}
