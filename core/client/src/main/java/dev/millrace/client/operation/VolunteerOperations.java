package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.VolunteerLimits;
import java.util.List;
import java.util.Optional;

/// Declares the API operations that manage volunteers, and the buckets whose files they may see. A
/// volunteer is a PC that contributes spare CPU time to jobs without joining the cluster.
public final class VolunteerOperations {
  /// What a volunteer does.
  public enum State {
    OFFLINE,
    /// The volunteer is connected, and has no task.
    READY,
    WORKING,
    PAUSED,
    /// One of the volunteer's results was wrong.
    SUSPENDED
  }

  /// A volunteer's most recent connection.
  ///
  /// @param worker the id under which it appears in task attempts
  /// @param limits the limits that the volunteer reports
  /// @param controlGroup whether a cgroup enforces those limits, as the volunteer reports
  /// @param pause why it is not taking tasks
  public record Connection(
      String worker,
      String address,
      VolunteerLimits limits,
      boolean controlGroup,
      Optional<String> pause,
      long seenMillis) {}

  /// A volunteer. A piece is the part of a job's input that one task processes, and its result is
  /// checked by computing it a second time.
  ///
  /// @param trusted whether enough of the volunteer's results have been confirmed that only a
  ///   sample of its pieces is still checked
  /// @param checkedPieces the number of its pieces that a second computation has confirmed
  /// @param connection absent when it has never connected
  public record Volunteer(
      String name,
      State state,
      boolean trusted,
      long checkedPieces,
      long uncheckedPieces,
      long createdMillis,
      Optional<Connection> connection) {}

  /// All volunteers by name, and the buckets that allow them.
  public record Volunteers(List<Volunteer> volunteers, List<BucketName> buckets) {}

  public record Name(String name) {}

  /// The details that a PC's owner needs to connect as a volunteer. They are shown only once.
  ///
  /// @param fingerprint the fingerprint of the gateway's certificate, or absent without HTTPS
  /// @param command a shell command that includes all these details
  public record Invitation(
      String name, String token, String url, Optional<String> fingerprint, String command) {}

  /// A request to allow or forbid volunteers to process the files of a bucket.
  public record Allowance(BucketName bucket, boolean allowed) {}

  public static final Operation<Name, Invitation> ADD_VOLUNTEER =
      Operation.of(
          "add-volunteer",
          "POST /volunteers",
          ADMINISTRATOR,
          Name.class,
          Invitation.class,
          "Creates a token for a new volunteer");

  public static final Operation<None, Volunteers> LIST_VOLUNTEERS =
      Operation.of(
          "list-volunteers",
          "GET /volunteers",
          ADMINISTRATOR,
          None.class,
          Volunteers.class,
          "Lists the volunteers, and the buckets that allow them");

  public static final Operation<Name, None> REVOKE_VOLUNTEER =
      Operation.of(
          "revoke-volunteer",
          "DELETE /volunteers/{name}",
          ADMINISTRATOR,
          Name.class,
          None.class,
          "Revokes a volunteer's token");

  public static final Operation<Allowance, None> ALLOW_VOLUNTEERS =
      Operation.of(
          "allow-volunteers",
          "POST /volunteer-buckets/{bucket}",
          ADMINISTRATOR,
          Allowance.class,
          None.class,
          "Sets whether volunteers may see the files of a bucket");

  private VolunteerOperations() {}
}
