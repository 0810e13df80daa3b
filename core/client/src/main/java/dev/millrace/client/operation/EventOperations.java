package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;

/// Operations that manage the webhooks to which buckets send events, and that test alert delivery.
public final class EventOperations {
  /// A request to add or change a webhook. `toString` omits the secrets.
  ///
  /// @param token the value of the `Authorization` header. A value of a single word is sent as a
  ///   bearer token
  public record SetEventTarget(String name, String url, Optional<String> token) {
    @Override
    public String toString() {
      return "SetEventTarget[" + name + "]";
    }
  }

  /// An event target and its delivery status.
  ///
  /// @param server the scheme, host and port of its URL, or empty if a restore has removed the
  ///   target
  /// @param waiting the number of unprocessed changes in its buckets, including those that no
  ///   filter selects
  /// @param lost the number of changes dropped from a full backlog since the last acknowledgement
  /// @param failure the error from the last delivery attempt
  public record EventTarget(
      String name,
      String arn,
      String server,
      List<BucketName> buckets,
      long waiting,
      long lost,
      Optional<String> failure) {}

  public record EventTargets(List<EventTarget> targets) {}

  public record EventTargetName(String name) {}

  /// Names the target to remove.
  ///
  /// @param force whether to remove the notifications that use it, with their backlog
  public record RemoveEventTarget(String name, boolean force) {}

  /// The outcome of a test alert.
  ///
  /// @param node the master that sent it
  /// @param channel `webhook` or `mail`, or `none` for a master that tried neither
  public record AlertOutcome(String node, String channel, boolean sent, Optional<String> failure) {}

  public record AlertOutcomes(List<AlertOutcome> channels) {}

  public static final Operation<SetEventTarget, EventTarget> SET_TARGET =
      Operation.of(
              "set-event-target",
              "POST /event-targets",
              Permission.ADMINISTRATOR,
              SetEventTarget.class,
              EventTarget.class,
              "Adds a webhook for bucket events, or changes its URL")
          .withPassword();
  public static final Operation<Operation.None, EventTargets> LIST_TARGETS =
      Operation.of(
          "list-event-targets",
          "GET /event-targets",
          Permission.ADMINISTRATOR,
          Operation.None.class,
          EventTargets.class,
          "Lists event webhooks and their backlogs");
  public static final Operation<EventTargetName, Operation.None> TEST_TARGET =
      Operation.of(
          "test-event-target",
          "POST /event-targets/{name}/test",
          Permission.ADMINISTRATOR,
          EventTargetName.class,
          Operation.None.class,
          "Sends a test event");
  public static final Operation<EventTargetName, Operation.None> ACKNOWLEDGE_LOSS =
      Operation.of(
          "acknowledge-lost-events",
          "POST /event-targets/{name}/acknowledge",
          Permission.ADMINISTRATOR,
          EventTargetName.class,
          Operation.None.class,
          "Resets the count of lost events");
  public static final Operation<RemoveEventTarget, Operation.None> REMOVE_TARGET =
      Operation.of(
          "remove-event-target",
          "DELETE /event-targets/{name}",
          Permission.ADMINISTRATOR,
          RemoveEventTarget.class,
          Operation.None.class,
          "Removes an event webhook");
  public static final Operation<Operation.None, AlertOutcomes> TEST_ALERTS =
      Operation.of(
          "test-alerts",
          "POST /alerts/test",
          Permission.ADMINISTRATOR,
          Operation.None.class,
          AlertOutcomes.class,
          "Sends a test alert through every alert channel");

  private EventOperations() {}
}
