package dev.millrace.client.api;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.SandboxLevel;
import dev.millrace.client.Admin.Checkup;
import dev.millrace.client.Admin.Finding;
import dev.millrace.client.Admin.KeyRotation;
import dev.millrace.client.Admin.NodeScrub;
import dev.millrace.model.DiskId;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeId;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.ScrubSummary;
import java.util.List;
import java.util.Map;

/// Converts node and disk information, the results of maintenance tasks, and errors to and from the
/// JSON of the HTTP API. Each `of` method encodes a value, and the method named after the value,
/// such as `node` or `disk`, decodes it.
public final class AdminJson {
  private AdminJson() {}

  public static JsonObject of(NodeInfo node) {
    return new JsonObject()
        .with("id", node.id().toString())
        .withTexts("roles", node.roles())
        .with("state", node.state())
        .with("pid", node.pid())
        .with("host", node.host())
        .with("address", node.address())
        .withObjects("disks", node.disks(), AdminJson::of)
        .with("slots", node.slots())
        .with("volumes", node.volumes())
        .with("chunks", node.chunks())
        .with("storedBytes", node.storedBytes())
        .with("damagedChunks", node.damagedChunks());
  }

  public static NodeInfo node(JsonObject json) {
    return new NodeInfo(
        json.parsed("id", NodeId::parse),
        json.texts("roles"),
        json.text("state"),
        json.number("pid"),
        json.text("host"),
        json.text("address"),
        json.objects("disks", AdminJson::disk),
        json.integer("slots"),
        json.number("volumes"),
        json.number("chunks"),
        json.number("storedBytes"),
        json.number("damagedChunks"));
  }

  public static JsonObject of(DiskInfo disk) {
    return new JsonObject()
        .with("id", disk.id().toString())
        .with("path", disk.path())
        .with("capacityBytes", disk.capacityBytes())
        .with("freeBytes", disk.freeBytes())
        .with("headRoomBytes", disk.headRoomBytes())
        .with("writable", disk.writable());
  }

  public static DiskInfo disk(JsonObject json) {
    return new DiskInfo(
        json.parsed("id", DiskId::parse),
        json.text("path"),
        json.number("capacityBytes"),
        json.number("freeBytes"),
        json.number("headRoomBytes"),
        json.flag("writable"));
  }

  /// Encodes the result of replacing the master key: the new key's number, and how many data keys
  /// were encrypted again (rewrapped) with it.
  public static JsonObject of(KeyRotation rotation) {
    return new JsonObject()
        .with("masterKeyNumber", rotation.masterKeyNumber())
        .with("rewrapped", rotation.rewrapped());
  }

  public static KeyRotation rotation(JsonObject json) {
    return new KeyRotation(json.integer("masterKeyNumber"), json.number("rewrapped"));
  }

  /// Encodes the result of a scrub, which is an integrity check of all stored chunks. The `damaged`
  /// list may be truncated, and `repaired` counts only the chunks in that list. `damagedCount` and
  /// `repairedCount` are the full totals.
  public static JsonObject of(ScrubSummary report) {
    return new JsonObject()
        .with("chunks", report.chunks())
        .with("bytes", report.bytes())
        .withTexts("damaged", report.damaged())
        .with("repaired", report.repaired())
        .with("damagedCount", report.damagedCount())
        .with("repairedCount", report.repairedCount());
  }

  public static ScrubSummary scrub(JsonObject json) {
    List<String> damaged = json.texts("damaged");
    long repaired = json.optionalNumber("repaired").orElse(0L);
    return new ScrubSummary(
        json.number("chunks"),
        json.number("bytes"),
        damaged,
        repaired,
        json.optionalNumber("damagedCount").orElse((long) damaged.size()),
        json.optionalNumber("repairedCount").orElse(repaired));
  }

  public static JsonObject of(NodeScrub scrub) {
    return of(scrub.summary())
        .with("node", scrub.node().toString())
        .withOptional("failure", scrub.failure());
  }

  public static NodeScrub nodeScrub(JsonObject json) {
    return new NodeScrub(
        json.parsed("node", NodeId::parse), scrub(json), json.optionalText("failure"));
  }

  /// Encodes the result of a node's sandbox self-test: one finding for each tested property, and
  /// the best sandbox level that the machine offers.
  public static JsonObject of(Checkup checkup) {
    return new JsonObject()
        .withObjects("sandbox", checkup.sandbox(), AdminJson::of)
        .with("level", checkup.level().label());
  }

  public static Checkup checkup(JsonObject json) {
    return new Checkup(
        json.objects("sandbox", AdminJson::finding),
        json.has("level") ? sandboxLevel(json) : SandboxLevel.FULL);
  }

  /// Decodes the `level` field, which says how strictly the sandbox isolates programs.
  public static SandboxLevel sandboxLevel(JsonObject json) {
    return SandboxLevel.ofLabel(json.text("level"))
        .orElseThrow(() ->
            MillraceException.invalid(
                "level: not a sandbox level: use full, watched, restricted or none"));
  }

  /// Encodes the test of one sandbox property. `holds` says whether the test passed, and `needed`
  /// whether the node refuses to run programs if it fails.
  private static JsonObject of(Finding finding) {
    return new JsonObject()
        .with("name", finding.name())
        .with("holds", finding.holds())
        .with("needed", finding.needed())
        .with("detail", finding.detail())
        .with("remedy", finding.remedy());
  }

  /// Decodes a finding. If the `needed` field is missing, it defaults to true.
  private static Finding finding(JsonObject json) {
    return new Finding(
        json.text("name"),
        json.flag("holds"),
        !json.has("needed") || json.flag("needed"),
        json.text("detail"),
        json.text("remedy"));
  }

  /// Encodes an error with its stable code number, its name and its message.
  public static JsonObject error(ErrorCode code, String message) {
    return new JsonObject()
        .with("code", code.number())
        .with("name", code.name())
        .with("message", message);
  }

  /// Encodes an exception as an error, and adds a `details` field if it has any details.
  public static JsonObject error(MillraceException failure) {
    JsonObject json = error(failure.code(), String.valueOf(failure.getMessage()));
    Map<String, String> details = failure.info().details();
    return details.isEmpty() ? json : json.withTextMap("details", details);
  }

  /// Decodes an error into an exception for the caller to throw.
  public static MillraceException error(JsonObject json) {
    return new MillraceException(ErrorCode.ofNumber(json.integer("code")), json.text("message"))
        .withDetails(json.has("details") ? json.textMap("details") : Map.of());
  }
}
