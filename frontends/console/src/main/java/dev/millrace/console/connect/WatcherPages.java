package dev.millrace.console.connect;

import dev.millrace.client.operation.WatcherOperations;
import dev.millrace.client.operation.WatcherOperations.WatcherId;
import dev.millrace.client.operation.WatcherOperations.WatcherState;
import dev.millrace.console.admin.SettingsPages;
import dev.millrace.console.frame.Routes;
import java.time.Duration;

/// The console page that lists watchers. A watcher is a `millrace sync --watch` process on a PC,
/// which uploads a folder automatically and checks in regularly.
public final class WatcherPages {
  private static final String PATH = "/watchers";

  private WatcherPages() {}

  public static void addTo(Routes routes) {
    routes.get(
        PATH,
        request -> request.page("watchers/list", request.call(WatcherOperations.LIST_WATCHERS)));
    routes.get(
        PATH + "/{id}/remove",
        request ->
            request.confirm(
                "Remove this watcher?",
                "Millrace stops monitoring it and clears its alerts. No files are deleted. If the watcher is still running, it reappears when it next checks in.",
                "Remove watcher"));
    routes.post(
        PATH + "/{id}/remove",
        request -> {
          var _ = request.call(WatcherOperations.REMOVE_WATCHER, new WatcherId(request.path("id")));
          request.done("Removed the watcher.", PATH);
        });
  }

  public static String label(WatcherState state) {
    return switch (state) {
      case ACTIVE -> "Active";
      case OFFLINE -> "Offline";
      case TOKEN_EXPIRING -> "Token expires soon";
      case STUCK -> "Stuck";
      case SILENT -> "Not responding";
      case TOKEN_EXPIRED -> "Token expired";
    };
  }

  /// Formats the time that a watcher may stay silent, in the largest unit that divides it evenly.
  public static String period(long millis) {
    long minutes = Duration.ofMillis(millis).toMinutes();
    if (minutes % Duration.ofDays(1).toMinutes() == 0) {
      return SettingsPages.period(millis);
    }
    return minutes % 60 == 0 ? minutes / 60 + " h" : minutes + " min";
  }

  /// Returns the CSS class of a state's badge.
  public static String badgeClass(WatcherState state) {
    return switch (state) {
      case ACTIVE -> "badge--ok";
      case OFFLINE -> "";
      case TOKEN_EXPIRING -> "badge--warn";
      case STUCK, SILENT, TOKEN_EXPIRED -> "badge--bad";
    };
  }
}
