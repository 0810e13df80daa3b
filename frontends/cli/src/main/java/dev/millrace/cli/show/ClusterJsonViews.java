package dev.millrace.cli.show;

import dev.millrace.base.SandboxLevel;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.cluster.Addresses;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.model.cluster.ClientRight;
import dev.millrace.model.cluster.ClientUsage;
import dev.millrace.model.cluster.MasterStatus;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.NodeStatus;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Redundancy;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.TokenInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts the state of a cluster to the JSON that `--json` prints. As in [JsonViews], fields can
/// be added but not renamed.
public final class ClusterJsonViews {
  private ClusterJsonViews() {}

  /// Describes a standalone node. Fields that only make sense in a cluster, such as `control` and
  /// `rtt_ms`, are null or 0, so that scripts can treat both kinds of node alike.
  public static Map<String, @Nullable Object> standaloneNode(NodeInfo node, String version) {
    Map<String, @Nullable Object> fields = JsonViews.node(node);
    fields.put("machine", node.host());
    fields.put("labels", Map.of());
    fields.put("control", null);
    fields.put("data", null);
    fields.put("api", node.address().startsWith("http") ? node.address() : null);
    List.of("generation", "pulse_age_ms", "rtt_ms", "busy").forEach(name -> fields.put(name, 0));
    putUsage(
        fields,
        new NodeUsage(
            node.disks(),
            node.slots(),
            node.volumes(),
            node.chunks(),
            node.storedBytes(),
            node.damagedChunks(),
            ClientUsage.NONE));
    fields.put("version", version);
    fields.put("leader", true);
    return fields;
  }

  /// Describes a cluster node. The result includes all the fields of a standalone node.
  public static Map<String, @Nullable Object> node(NodeStatus node, boolean isLeader) {
    Member member = node.member();
    Addresses addresses = member.addresses();
    NodeUsage usage = node.usage();
    // A port of 0, here and for `control` below, means that the node has no such endpoint.
    String api = addresses.apiPort() == 0 ? null : "http://" + addresses.api();
    Map<String, @Nullable Object> fields =
        JsonViews.node(
            new NodeInfo(
                member.id(),
                Role.names(member.roles()),
                member.state(),
                node.pid(),
                addresses.host(),
                api == null ? "" : api,
                usage.disks(),
                usage.slots(),
                usage.volumes(),
                usage.chunks(),
                usage.storedBytes(),
                usage.damagedChunks()));
    fields.put("machine", member.machine());
    fields.put("labels", new TreeMap<>(member.labels()));
    fields.put("control", addresses.controlPort() == 0 ? null : addresses.control().toString());
    fields.put("data", addresses.data().toString());
    fields.put("api", api);
    // The generation increases by one each time the node starts.
    fields.put("generation", member.generation());
    // A pulse is a UDP heartbeat. If none get through, the node is heard only over TCP.
    fields.put("pulse", node.contact().byPulse() ? "udp" : "tcp");
    fields.put("pulse_age_ms", node.contact().age().toMillis());
    fields.put("rtt_ms", node.contact().roundTrip().toMillis());
    // The number of requests and tasks in progress on the node.
    fields.put("busy", node.contact().busy());
    // A bad line means that the leader hears from the node, but no other node can send data to it.
    if (node.contact().badLine()) {
      fields.put("bad_line", true);
    }
    putUsage(fields, usage);
    fields.put("version", node.version());
    fields.put("format", node.format());
    fields.put("leader", isLeader);
    fields.put("cores", node.equipment().cores());
    fields.put("memory_bytes", node.equipment().memoryBytes());
    fields.put("programs", new TreeMap<>(node.equipment().programs()));
    fields.put("sandbox", new TreeMap<>(node.equipment().sandbox()));
    fields.put(
        "sandbox_level", node.equipment().sandboxLevel().map(SandboxLevel::label).orElse(null));
    fields.put("client_refusals", usage.clients().refusals());
    return fields;
  }

  /// Describes a foreign worker (an external program connected through a gateway) with the same
  /// fields as a cluster node. Most of them have no value.
  public static Map<String, @Nullable Object> foreignWorker(
      ClientUsage.Foreign worker, Member gateway) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", worker.id().toString());
    fields.put("roles", List.of("worker", "foreign"));
    fields.put("state", gateway.state());
    fields.put("gateway", gateway.id().toString());
    fields.put("program", worker.program());
    fields.put("version", Integer.toString(worker.version()));
    fields.put("busy", worker.busy() ? 1 : 0);
    fields.put("labels", Map.of());
    fields.put("leader", false);
    List.of("machine", "pid", "host", "control", "data", "api")
        .forEach(name -> fields.put(name, null));
    List.of("generation", "pulse_age_ms", "rtt_ms").forEach(name -> fields.put(name, 0));
    putUsage(fields, NodeUsage.UNKNOWN);
    return fields;
  }

  public static Map<String, Object> clientKey(ClientKey key) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", key.id().toString());
    fields.put("name", key.name());
    fields.put("rights", ClientRight.names(key.rights()));
    return fields;
  }

  private static void putUsage(Map<String, @Nullable Object> fields, NodeUsage usage) {
    fields.put("stored_bytes", usage.storedBytes());
    fields.put("free_bytes", usage.freeBytes());
    fields.put("volumes", usage.volumes());
    fields.put("damaged", usage.damagedChunks());
  }

  /// Describes a master, which is a node that keeps a replica of the catalog and votes in its Raft
  /// group. `incarnation` increases whenever it starts over with a different log, and `lag` is the
  /// number of log entries that it is missing.
  public static Map<String, Object> master(MasterStatus voter) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", voter.master().id().node().toString());
    fields.put("incarnation", voter.master().id().incarnation());
    fields.put("state", ClusterText.state(voter));
    fields.put("raft", voter.master().raft().toString());
    fields.put("leader", voter.leads());
    fields.put("lag", voter.missingEntries());
    return fields;
  }

  /// Returns the output of `millrace health --json`. It counts the file versions that are lost, at
  /// risk or below their target number of copies. `counting` is true while that count is still
  /// incomplete. `counted` is the time when a count last finished, or null before the first one.
  public static Map<String, @Nullable Object> health(
      boolean healthy, Redundancy redundancy, List<Problem> problems) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("healthy", healthy);
    fields.put("versions", redundancy.versions());
    fields.put("lost", redundancy.lost());
    fields.put("at_risk", redundancy.atRisk());
    fields.put("below_target", redundancy.belowTarget());
    fields.put("counting", redundancy.counting());
    fields.put(
        "counted",
        redundancy.countedMillis() == 0 ? null : JsonViews.time(redundancy.countedMillis()));
    fields.put("repairing", repairing(redundancy.repairing()));
    fields.put("problems", problems.stream().map(ClusterJsonViews::problem).toList());
    return fields;
  }

  /// Describes the repair work that remains.
  private static Map<String, Object> repairing(Redundancy.Repairing left) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("active", left.active());
    fields.put("volumes", left.volumes());
    fields.put("bytes", left.bytes());
    fields.put("eta_s", left.etaMillis() / 1000);
    return fields;
  }

  public static Map<String, Object> problem(Problem problem) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("what", problem.what());
    fields.put("remedy", problem.remedy());
    // A reminder is advice that doesn't make the cluster unhealthy.
    fields.put("reminder", problem.reminder());
    return fields;
  }

  public static Map<String, Object> token(TokenInfo token) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", token.id());
    fields.put("roles", Role.names(token.roles()));
    fields.put("uses", token.usesLeft());
    fields.put("expires", JsonViews.time(token.expiresMillis()));
    return fields;
  }
}
