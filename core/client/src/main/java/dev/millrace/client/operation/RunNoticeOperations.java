package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;

/// Operations on the messages that people get when a workflow run ends. A run concerns its owner,
/// whoever submitted its folder to a runner, and whoever resumed it.
public final class RunNoticeOperations {
  /// Which of the runs that concern a person cause a message.
  public enum NoticeScope {
    /// Only the runs that a runner has started, because nobody watches those at a terminal.
    UNATTENDED,
    ALL,
    NONE
  }

  /// A person's choice. Mail goes to the account's address, which only administrators can set.
  ///
  /// @param webhook whether the message is also posted to the webhook that receives alerts
  public record NoticeSettings(NoticeScope runs, boolean webhook) {
    public static final NoticeSettings DEFAULT =
        new NoticeSettings(NoticeScope.UNATTENDED, /* webhook= */ false);
  }

  public static final Operation<None, NoticeSettings> GET_SETTINGS =
      Operation.of(
          "get-run-notices",
          "GET /me/run-notices",
          SIGNED_IN,
          None.class,
          NoticeSettings.class,
          "Shows which workflow runs send you a message when they end");

  public static final Operation<NoticeSettings, NoticeSettings> CHANGE_SETTINGS =
      Operation.of(
          "change-run-notices",
          "POST /me/run-notices",
          SIGNED_IN,
          NoticeSettings.class,
          NoticeSettings.class,
          "Chooses which workflow runs send you a message when they end");

  private RunNoticeOperations() {}
}
