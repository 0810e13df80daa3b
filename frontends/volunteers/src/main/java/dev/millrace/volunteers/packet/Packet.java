package dev.millrace.volunteers.packet;

import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import dev.millrace.model.VolunteerLimits;
import dev.millrace.service.volunteers.VolunteerRecords;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a volunteer and its gateway tell each other. The type of a packet is its name in lower
/// case. `docs/design/protocol.md` describes them. Arrays are shared, not copied.
@SuppressWarnings("ArrayRecordComponent") // passed on, never compared
public sealed interface Packet {
  int VERSION = 1;

  /// Where a volunteer connects.
  String PATH = "/api/v1/volunteer";

  /// The largest packet as JSON.
  int MAX_BYTES = 256 * 1024;

  /// The most data of a [Read] or an [Output].
  int DATA_BYTES = 128 * 1024;

  /// How many [Read]s and [Output]s of one task may wait for their answers.
  int CREDIT = 4;

  /// A packet about one task, by the number that its [Task] gave it.
  sealed interface OfTask extends Packet {
    long attempt();
  }

  /// The first packet of a volunteer.
  ///
  /// @param slots how many tasks compute at once
  /// @param places how many tasks it can hold
  /// @param programs the version of the answers of each instruction that it has
  record Hello(
      int version,
      int slots,
      int places,
      Map<String, Long> programs,
      VolunteerLimits limits,
      boolean controlGroup,
      Optional<String> pause)
      implements Packet {}

  /// The volunteer is alive. With a reason to pause, it hands all its tasks back.
  record Status(Optional<String> pause) implements Packet {}

  record Read(long attempt, int segment, long position, int length) implements OfTask {}

  /// Output of a task.
  ///
  /// @param file begins before the data
  record Output(long attempt, Optional<String> file, byte[] data) implements OfTask {}

  record Result(long attempt, byte[] state, Map<String, Long> counters) implements OfTask {}

  record Failed(long attempt, String message) implements OfTask {}

  /// The gateway's answer to [Hello].
  record Welcome(String name) implements Packet {}

  /// All gateways of a cluster.
  record Gateways(List<VolunteerRecords.GatewayAddress> gateways) implements Packet {}

  /// A piece to compute.
  ///
  /// @param task its number in the job
  /// @param inputs of the job
  /// @param library the fingerprint of the gateway's compression library, if the task uses one
  record Task(
      long attempt,
      JobId job,
      int task,
      Priority priority,
      String program,
      List<String> arguments,
      int inputs,
      List<Part> segments,
      Optional<String> library)
      implements Packet {}

  /// A segment of a piece.
  record Part(int input, String label, long offset, long length) {}

  /// The answer to a [Read].
  record Data(long attempt, byte[] data) implements OfTask {}

  /// The answer to an [Output].
  record Written(long attempt) implements OfTask {}

  record Cancel(long attempt) implements OfTask {}

  /// The gateway's last packet.
  ///
  /// @param retry whether connecting again can help
  record Bye(String message, boolean retry) implements Packet {}
}
