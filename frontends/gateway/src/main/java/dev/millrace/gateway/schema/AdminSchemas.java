package dev.millrace.gateway.schema;

import dev.millrace.base.SandboxLevel;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of nodes, disks, health checks and failures for the OpenAPI document. These
/// records are never instantiated: `JsonSchemas` derives a schema from each, in which every
/// component is a JSON field.
public final class AdminSchemas {
  public record Failure(
      int code, String name, String message, Optional<Map<String, String>> details) {}

  public record Nodes(List<Node> nodes) {}

  record Node(
      String id,
      List<String> roles,
      String state,
      long pid,
      String host,
      String address,
      List<Disk> disks,
      int slots,
      long volumes,
      long chunks,
      long storedBytes,
      long damagedChunks) {}

  public record NewDisk(String path) {}

  public record Disk(
      String id,
      String path,
      long capacityBytes,
      long freeBytes,
      long headRoomBytes,
      boolean writable) {}

  public record KeyRotation(int masterKeyNumber, long rewrapped) {}

  public record Scrub(
      long chunks,
      long bytes,
      List<String> damaged,
      long repaired,
      long damagedCount,
      long repairedCount) {}

  public record Scrubs(List<NodeScrub> nodes) {}

  record NodeScrub(
      long chunks,
      long bytes,
      List<String> damaged,
      long repaired,
      long damagedCount,
      long repairedCount,
      String node,
      Optional<String> failure) {}

  public record Checkup(List<Finding> sandbox, SandboxLevel level) {}

  public record AcceptedLevel(SandboxLevel level) {}

  record Finding(String name, boolean holds, boolean needed, String detail, String remedy) {}

  public record Probe(String status) {}

  public record Sessions(long sessions) {}

  /// The top level of an OpenAPI document, whose specification describes the rest.
  public record Description(
      String openapi, Object info, List<Object> security, Object components, Object paths) {}

  private AdminSchemas() {}
}
