package dev.millrace.console.admin;

import dev.millrace.client.operation.AlertOperations;
import dev.millrace.client.operation.AlertOperations.ChangeAlertSettings;
import dev.millrace.client.operation.EventOperations;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The page that edits and tests the destinations of alerts.
public final class AlertPages {
  /// The values of `alerts.format`, with their labels.
  public static final List<Map.Entry<String, String>> FORMATS =
      List.of(
          Map.entry("slack", "Slack or compatible"),
          Map.entry("teams", "Microsoft Teams"),
          Map.entry("discord", "Discord"),
          Map.entry("google-chat", "Google Chat"),
          Map.entry("ntfy", "ntfy"));

  private static final String PATH = "/settings/alerts";

  private AlertPages() {}

  public static void addTo(Routes routes) {
    routes.get(
        PATH, request -> request.page("admin/alerts", request.call(AlertOperations.GET_SETTINGS)));
    routes.post(PATH, AlertPages::save);
    routes.post(
        PATH + "/test",
        request -> request.dialog("admin/alerts-test", request.call(EventOperations.TEST_ALERTS)));
    routes.get(
        PATH + "/reset",
        request ->
            request.confirm(
                "Use the settings in millrace.toml?",
                "The destinations that were saved here are deleted. If millrace.toml has none, no alerts will be sent.",
                "Reset"));
    routes.post(
        PATH + "/reset",
        request -> {
          var _ = request.call(AlertOperations.RESET_SETTINGS);
          request.done("Alerts now use the settings in millrace.toml.", PATH);
        });
  }

  /// Saves the alert settings. The form never contains the saved webhook URL, so leaving that field
  /// empty keeps the URL. In the API request, an absent webhook keeps the saved one, and an empty
  /// string removes it.
  private static void save(ConsoleRequest request) {
    Form form = request.form();
    Optional<String> webhook =
        form.optional("webhook")
            .map(String::strip)
            .or(() -> form.checked("remove-webhook") ? Optional.of("") : Optional.empty());
    var _ =
        request.call(
            AlertOperations.CHANGE_SETTINGS,
            new ChangeAlertSettings(
                webhook, form.optional("format"), Optional.of(form.text("email").strip())));
    request.done("Saved the alert settings.", PATH);
  }
}
