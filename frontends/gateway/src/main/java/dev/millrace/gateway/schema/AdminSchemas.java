package dev.millrace.gateway.schema;

import dev.millrace.base.SandboxLevel;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of nodes, disks, health checks and failures for the OpenAPI document. These
/// records are never instantiated: `JsonSchemas` derives a schema from each, in which every
/// component is a JSON field.
public final class AdminSchemas {
  /// The body of an error response.
  ///
  /// @param code the error code's number
  /// @param name the error code's name, such as `NO_SUCH_KEY`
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

  /// The capacity and free space of one data disk.
  ///
  /// @param headRoomBytes the reserved space, which ordinary writes may not use
  public record Disk(
      String id,
      String path,
      long capacityBytes,
      long freeBytes,
      long headRoomBytes,
      boolean writable) {}

  /// The result of rotating the master key.
  ///
  /// @param rewrapped the number of data keys that were encrypted again with the new master key
  public record KeyRotation(int masterKeyNumber, long rewrapped) {}

  /// The result of a scrub, an integrity check that reads all stored chunks.
  ///
  /// @param damaged one line per damaged chunk. A very long list is truncated
  /// @param repaired how many of the chunks listed in `damaged` were repaired
  /// @param damagedCount the total number of damaged chunks, whether listed or not
  /// @param repairedCount the total number of repaired chunks, whether listed or not
  public record Scrub(
      long chunks,
      long bytes,
      List<String> damaged,
      long repaired,
      long damagedCount,
      long repairedCount) {}

  public record Scrubs(List<NodeScrub> nodes) {}

  /// The fields of [Scrub] for one node.
  record NodeScrub(
      long chunks,
      long bytes,
      List<String> damaged,
      long repaired,
      long damagedCount,
      long repairedCount,
      String node,
      Optional<String> failure) {}

  /// The result of testing the sandbox in which the node runs programs.
  public record Checkup(List<Finding> sandbox, SandboxLevel level) {}

  public record AcceptedLevel(SandboxLevel level) {}

  /// One check of the sandbox.
  ///
  /// @param holds whether the check passed
  /// @param needed whether programs are refused if the check fails
  record Finding(String name, boolean holds, boolean needed, String detail, String remedy) {}

  /// The response to a liveness or readiness probe.
  public record Probe(String status) {}

  public record Sessions(long sessions) {}

  /// The top level of an OpenAPI document, whose specification describes the rest.
  public record Description(
      String openapi, Object info, List<Object> security, Object components, Object paths) {}

  private AdminSchemas() {}
}
