package dev.millrace.console.admin;

import dev.millrace.client.operation.VolunteerOperations;
import dev.millrace.client.operation.VolunteerOperations.Allowance;
import dev.millrace.client.operation.VolunteerOperations.Connection;
import dev.millrace.client.operation.VolunteerOperations.Name;
import dev.millrace.client.operation.VolunteerOperations.Volunteer;
import dev.millrace.client.operation.VolunteerOperations.Volunteers;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;

/// The page that invites volunteers, and controls which buckets' files they may receive. A
/// *volunteer* is a PC outside the cluster whose owner lets it run tasks.
public final class VolunteerPages {
  private static final String PATH = "/machines/volunteers";

  /// All buckets that could allow volunteers.
  public record View(List<Allowance> buckets) {}

  private VolunteerPages() {}

  public static void addTo(Routes routes) {
    routes.get(PATH, request -> request.page("admin/volunteers", view(request)));
    routes.post(
        PATH,
        request ->
            request.dialog(
                "admin/invitation",
                request.call(
                    VolunteerOperations.ADD_VOLUNTEER, new Name(request.form().required("name")))));
    routes.get(PATH + "/{name}/revoke", VolunteerPages::askToRevoke);
    routes.post(
        PATH + "/{name}/revoke",
        request -> {
          var _ =
              request.call(VolunteerOperations.REVOKE_VOLUNTEER, new Name(request.path("name")));
          request.done("Revoked the volunteer.", MachinePages.PATH);
        });
    routes.get(PATH + "/buckets/{bucket}/allow", VolunteerPages::askToAllow);
    routes.post(PATH + "/buckets/{bucket}/allow", request -> allow(request, true));
    routes.post(PATH + "/buckets/{bucket}/deny", request -> allow(request, false));
  }

  static Volunteers all(ConsoleRequest request) {
    return request.call(VolunteerOperations.LIST_VOLUNTEERS);
  }

  private static View view(ConsoleRequest request) {
    List<BucketName> allowed = all(request).buckets();
    return new View(
        request.files().buckets().stream()
            .map(Bucket::name)
            .filter(name -> !name.system())
            .map(name -> new Allowance(name, allowed.contains(name)))
            .toList());
  }

  /// Returns the label for a volunteer's state.
  public static String stateText(Volunteer volunteer) {
    return switch (volunteer.state()) {
      case OFFLINE -> volunteer.connection().isEmpty() ? "Invited" : "Offline";
      case READY -> "Idle";
      case WORKING -> "Working";
      case PAUSED -> "Paused";
      case SUSPENDED -> "Suspended";
    };
  }

  /// Returns the CSS class of a volunteer's badge.
  public static String tone(Volunteer volunteer) {
    return switch (volunteer.state()) {
      case READY, WORKING -> "badge--ok";
      case OFFLINE, PAUSED -> "";
      case SUSPENDED -> "badge--bad";
    };
  }

  /// Returns why a volunteer is paused or suspended.
  public static Optional<String> reason(Volunteer volunteer) {
    return switch (volunteer.state()) {
      case SUSPENDED -> Optional.of("one of its results was wrong");
      case PAUSED -> volunteer.connection().flatMap(Connection::pause);
      case OFFLINE, READY, WORKING -> Optional.empty();
    };
  }

  private static void askToRevoke(ConsoleRequest request) {
    String name = request.path("name");
    request.confirm(
        "Revoke " + name + "?",
        "The PC is disconnected, and its token stops working. Its unverified tasks in running jobs will run again.",
        "Revoke volunteer");
  }

  private static void askToAllow(ConsoleRequest request) {
    var bucket = new BucketName(request.path("bucket"));
    request.confirm(
        "Allow volunteers for " + bucket + "?",
        "Anyone who can read its files can then start a job that sends them to volunteers. The owners of those PCs can read and keep the data that they receive.",
        "Allow volunteers");
  }

  private static void allow(ConsoleRequest request, boolean allowed) {
    var bucket = new BucketName(request.path("bucket"));
    var _ = request.call(VolunteerOperations.ALLOW_VOLUNTEERS, new Allowance(bucket, allowed));
    request.done(
        (allowed ? "Jobs can now send files in " : "Jobs can no longer send files in ")
            + bucket
            + " to volunteers.",
        PATH);
  }
}
