package dev.millrace.gateway.schema;

import dev.millrace.model.DiskInfo;
import dev.millrace.model.cluster.ClientUsage;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.MonitorStatus;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.ProcessTable;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.Standing;
import java.util.List;
import java.util.Map;

/// Describes the JSON of a cluster's status and monitors for the OpenAPI document. These records
/// are never instantiated: `JsonSchemas` derives a schema from each, in which every component is a
/// JSON field. The fields are explained in the model classes that the JSON is written from, such as
/// `Member` and `NodeStatus` for a node.
public final class ClusterSchemas {
  public record Status(
      List<Node> nodes, List<Master> masters, Redundancy redundancy, List<Problem> problems) {}

  record Node(
      String id,
      String publicKey,
      List<Role> roles,
      Map<String, String> labels,
      String host,
      int controlPort,
      int dataPort,
      int raftPort,
      int apiPort,
      int generation,
      Standing standing,
      Liveness liveness,
      long pid,
      String version,
      int format,
      long silentMillis,
      boolean byPulse,
      long roundTripNanos,
      int busy,
      boolean badLine,
      List<DiskInfo> disks,
      int slots,
      long volumes,
      long chunks,
      long storedBytes,
      long damagedChunks,
      ClientUsage clients,
      Equipment equipment) {}

  record Equipment(
      int cores, long memoryBytes, Map<String, String> programs, List<SandboxProperty> sandbox) {}

  record SandboxProperty(String name, boolean holds) {}

  record Master(
      String id, String raft, String data, boolean leads, boolean answers, long missingEntries) {}

  record Redundancy(
      long versions,
      long lost,
      long atRisk,
      long belowTarget,
      boolean counting,
      long countedMillis,
      Repairing repairing) {}

  public record Ledger(Redundancy redundancy, List<Problem> problems) {}

  record Repairing(int active, int volumes, long bytes, long etaMillis) {}

  public record NewPolicy(String policy, boolean fullWrites) {}

  public record Monitors(List<Monitor> monitors) {}

  record Monitor(
      String machine,
      String host,
      MonitorStatus.State state,
      long pid,
      List<MonitoredNode> nodes) {}

  record MonitoredNode(
      String home, ProcessTable.State state, long pid, int restarts, String note) {}

  private ClusterSchemas() {}
}
