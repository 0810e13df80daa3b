package dev.millrace.client.api;

import dev.millrace.base.Bytes;
import dev.millrace.base.Text;
import dev.millrace.model.DiskId;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.Endpoint;
import dev.millrace.model.Master;
import dev.millrace.model.MasterId;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.Addresses;
import dev.millrace.model.cluster.ClientUsage;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.MasterStatus;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.NodeStatus;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Redundancy;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.Standing;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Converts a cluster's status and its redundancy report (the ledger) to and from the JSON of the
/// HTTP API. Each `of` method writes JSON, and the method after it reads the same fields back. File
/// commands and monitors ask for the status, so it is converted without `RecordJson`.
public final class ClusterJson {
  private ClusterJson() {}

  public static JsonObject of(ClusterStatus status) {
    return new JsonObject()
        .withObjects("nodes", status.nodes(), ClusterJson::of)
        .withObjects("masters", status.masters(), ClusterJson::of)
        .with("redundancy", of(status.redundancy()))
        .withObjects("problems", status.problems(), ClusterJson::of);
  }

  public static ClusterStatus status(JsonObject json) {
    return new ClusterStatus(
        json.objects("nodes", ClusterJson::node),
        json.objects("masters", ClusterJson::master),
        redundancy(json.object("redundancy")),
        json.objects("problems", ClusterJson::problem));
  }

  private static JsonObject of(NodeStatus node) {
    NodeUsage usage = node.usage();
    // These fields come from the leader's last contact with the node:
    // - `silentMillis`: the time since that contact.
    // - `byPulse`: whether UDP heartbeats get through.
    // - `busy`: the number of requests and tasks that were in progress.
    // - `badLine`: whether the leader hears from the node, but no other node can send data to it.
    return of(node.member())
        .with("pid", node.pid())
        .with("version", node.version())
        .with("format", node.format())
        .with("silentMillis", node.contact().age().toMillis())
        .with("byPulse", node.contact().byPulse())
        .with("roundTripNanos", node.contact().roundTrip().toNanos())
        .with("busy", node.contact().busy())
        .with("badLine", node.contact().badLine())
        .withObjects("disks", usage.disks(), ClusterJson::of)
        .with("slots", usage.slots())
        .with("volumes", usage.volumes())
        .with("chunks", usage.chunks())
        .with("storedBytes", usage.storedBytes())
        .with("damagedChunks", usage.damagedChunks())
        .with("clients", of(usage.clients()))
        .with("equipment", of(node.equipment()));
  }

  /// Writes a node's resources. `sandbox` has the results of its sandbox's self-test: the name of
  /// each property, and whether it `holds`.
  private static JsonObject of(Equipment equipment) {
    return new JsonObject()
        .with("cores", equipment.cores())
        .with("memoryBytes", equipment.memoryBytes())
        .withTextMap("programs", equipment.programs())
        .withObjects(
            "sandbox",
            List.copyOf(equipment.sandbox().entrySet()),
            property ->
                new JsonObject()
                    .with("name", property.getKey())
                    .with("holds", property.getValue()));
  }

  private static Equipment equipment(JsonObject json) {
    return new Equipment(
        json.integer("cores"),
        json.number("memoryBytes"),
        json.textMap("programs"),
        json.objects("sandbox", property -> property).stream()
            .collect(
                Collectors.toMap(
                    property -> property.text("name"), property -> property.flag("holds"))));
  }

  private static NodeStatus node(JsonObject json) {
    return new NodeStatus(
        member(json),
        json.number("pid"),
        json.text("version"),
        json.integer("format"),
        new NodeStatus.Contact(
            Duration.ofMillis(json.number("silentMillis")),
            json.flag("byPulse"),
            Duration.ofNanos(json.number("roundTripNanos")),
            json.integer("busy"),
            json.flag("badLine")),
        new NodeUsage(
            json.objects("disks", ClusterJson::disk),
            json.integer("slots"),
            json.number("volumes"),
            json.number("chunks"),
            json.number("storedBytes"),
            json.number("damagedChunks"),
            usage(json.object("clients"))),
        equipment(json.object("equipment")));
  }

  /// Writes a node's membership entry. `generation` counts the node's starts, `standing` says
  /// whether it is in service or being drained, and `liveness` whether the leader hears from it.
  private static JsonObject of(Member member) {
    Addresses addresses = member.addresses();
    return new JsonObject()
        .with("id", member.id().toString())
        .with("publicKey", Text.hex(member.curveKey().toArray()))
        .withTexts("roles", Role.names(member.roles()))
        .withTextMap("labels", member.labels())
        .with("host", addresses.host())
        .with("controlPort", addresses.controlPort())
        .with("dataPort", addresses.dataPort())
        .with("raftPort", addresses.raftPort())
        .with("apiPort", addresses.apiPort())
        .with("generation", member.generation())
        .with("standing", member.standing().name())
        .with("liveness", member.liveness().name());
  }

  /// Reads a node's membership entry. The API omits its TLS key, so that is left empty.
  private static Member member(JsonObject json) {
    return new Member(
        json.parsed("id", NodeId::parse),
        Bytes.copyOf(json.parsed("publicKey", HexFormat.of()::parseHex)),
        Set.copyOf(json.texts("roles").stream().map(Role::parse).toList()),
        json.textMap("labels"),
        new Addresses(
            json.text("host"),
            json.integer("controlPort"),
            json.integer("dataPort"),
            json.integer("raftPort"),
            json.integer("apiPort")),
        json.integer("generation"),
        json.parsed("standing", Standing::valueOf),
        json.parsed("liveness", Liveness::valueOf),
        /* tlsKey= */ Bytes.EMPTY);
  }

  private static JsonObject of(DiskInfo disk) {
    return new JsonObject()
        .with("id", disk.id().toString())
        .with("path", disk.path())
        .with("capacityBytes", disk.capacityBytes())
        .with("freeBytes", disk.freeBytes())
        .with("headRoomBytes", disk.headRoomBytes())
        .with("writable", disk.writable());
  }

  private static DiskInfo disk(JsonObject json) {
    return new DiskInfo(
        json.parsed("id", DiskId::parse),
        json.text("path"),
        json.number("capacityBytes"),
        json.number("freeBytes"),
        json.number("headRoomBytes"),
        json.flag("writable"));
  }

  private static JsonObject of(ClientUsage usage) {
    return new JsonObject()
        .withObjects(
            "workers",
            usage.workers(),
            worker ->
                new JsonObject()
                    .with("id", worker.id().toString())
                    .with("program", worker.program())
                    .with("version", worker.version())
                    .with("busy", worker.busy()))
        .with("refusals", usage.refusals());
  }

  private static ClientUsage usage(JsonObject json) {
    return new ClientUsage(
        json.objects(
            "workers",
            worker ->
                new ClientUsage.Foreign(
                    worker.parsed("id", NodeId::parse),
                    worker.text("program"),
                    worker.integer("version"),
                    worker.flag("busy"))),
        json.number("refusals"));
  }

  /// Writes a master's status. `raft` and `data` are its addresses, `answers` says whether it
  /// responds to the leader, and `missingEntries` is how far its Raft log is behind.
  private static JsonObject of(MasterStatus voter) {
    return new JsonObject()
        .with("id", voter.master().id().toString())
        .with("raft", voter.master().raft().toString())
        .with("data", voter.master().data().toString())
        .with("leads", voter.leads())
        .with("answers", voter.answers())
        .with("missingEntries", voter.missingEntries());
  }

  private static MasterStatus master(JsonObject json) {
    return new MasterStatus(
        new Master(
            json.parsed("id", MasterId::parse),
            json.parsed("raft", Endpoint::parse),
            json.parsed("data", Endpoint::parse)),
        json.flag("leads"),
        json.flag("answers"),
        json.number("missingEntries"));
  }

  public static JsonObject of(LedgerReport report) {
    return new JsonObject()
        .with("redundancy", of(report.redundancy()))
        .withObjects("problems", report.problems(), ClusterJson::of);
  }

  public static LedgerReport ledger(JsonObject json) {
    return new LedgerReport(
        redundancy(json.object("redundancy")), json.objects("problems", ClusterJson::problem));
  }

  private static JsonObject of(Redundancy ledger) {
    Redundancy.Repairing repairing = ledger.repairing();
    return new JsonObject()
        .with("versions", ledger.versions())
        .with("lost", ledger.lost())
        .with("atRisk", ledger.atRisk())
        .with("belowTarget", ledger.belowTarget())
        .with("counting", ledger.counting())
        .with("countedMillis", ledger.countedMillis())
        .with(
            "repairing",
            new JsonObject()
                .with("active", repairing.active())
                .with("volumes", repairing.volumes())
                .with("bytes", repairing.bytes())
                .with("etaMillis", repairing.eta().toMillis()));
  }

  private static Redundancy redundancy(JsonObject json) {
    JsonObject repairing = json.object("repairing");
    return new Redundancy(
        json.number("versions"),
        json.number("lost"),
        json.number("atRisk"),
        json.number("belowTarget"),
        json.flag("counting"),
        json.number("countedMillis"),
        new Redundancy.Repairing(
            repairing.integer("active"),
            repairing.integer("volumes"),
            repairing.number("bytes"),
            Duration.ofMillis(repairing.number("etaMillis"))));
  }

  /// Writes a problem. A `reminder` is only advice, and doesn't make the cluster unhealthy.
  private static JsonObject of(Problem problem) {
    return new JsonObject()
        .with("what", problem.what())
        .with("remedy", problem.remedy())
        .with("reminder", problem.reminder());
  }

  private static Problem problem(JsonObject json) {
    return new Problem(json.text("what"), json.text("remedy"), json.flag("reminder"));
  }
}
