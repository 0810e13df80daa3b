package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import java.util.Optional;

/// Operations that show and change where alerts are sent. [EventOperations#TEST_ALERTS] sends a
/// test alert.
public final class AlertOperations {
  /// Where alerts are sent. A webhook's URL is a secret, and is never returned.
  ///
  /// @param webhookServer the scheme, host and port of the webhook
  /// @param format a value of the setting `alerts.format`
  /// @param saved true if an administrator has set the destinations, and false if they come from
  ///   `millrace.toml`
  public record AlertSettings(
      Optional<String> webhookServer, String format, Optional<String> email, boolean saved) {}

  /// A change to the alert destinations. An absent field keeps its value, and an empty webhook or
  /// email address removes that destination. `toString` omits the fields, because the webhook URL
  /// is a secret.
  public record ChangeAlertSettings(
      Optional<String> webhook, Optional<String> format, Optional<String> email) {
    @Override
    public String toString() {
      return "ChangeAlertSettings";
    }
  }

  public static final Operation<Operation.None, AlertSettings> GET_SETTINGS =
      Operation.of(
          "get-alert-settings",
          "GET /alerts/settings",
          Permission.ADMINISTRATOR,
          Operation.None.class,
          AlertSettings.class,
          "Shows where alerts are sent");
  public static final Operation<ChangeAlertSettings, AlertSettings> CHANGE_SETTINGS =
      Operation.of(
              "change-alert-settings",
              "POST /alerts/settings",
              Permission.ADMINISTRATOR,
              ChangeAlertSettings.class,
              AlertSettings.class,
              "Changes where alerts are sent")
          .withPassword();
  public static final Operation<Operation.None, AlertSettings> RESET_SETTINGS =
      Operation.of(
          "reset-alert-settings",
          "DELETE /alerts/settings",
          Permission.ADMINISTRATOR,
          Operation.None.class,
          AlertSettings.class,
          "Goes back to the alert destinations in millrace.toml");

  private AlertOperations() {}
}
