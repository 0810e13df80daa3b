package dev.millrace.console.overview;

import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.NetworkOperations.SetNetworkAccess;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.http.Hosts;
import java.util.Optional;

/// The Network access page, whose switch lets other computers connect.
final class NetworkPages {
  private static final String PATH = "/network";

  private NetworkPages() {}

  static void addTo(Routes routes) {
    routes.get(
        PATH,
        request ->
            request.page(
                "overview/network",
                Optional.of(request)
                    .filter(it -> it.caller().administrator())
                    .map(it -> it.call(NetworkOperations.GET_ACCESS))));
    Routes admin = routes.forAdministrators();
    admin.get(
        PATH + "/enable",
        request ->
            request.dialog("overview/enable-network", request.call(NetworkOperations.GET_ACCESS)));
    admin.post(
        PATH + "/enable",
        request -> {
          request.call(
              NetworkOperations.SET_ACCESS,
              new SetNetworkAccess(true, request.form().optional("address")));
          request.done("Enabled network access.", PATH);
        });
    admin.get(PATH + "/disable", NetworkPages::askToDisable);
    admin.post(
        PATH + "/disable",
        request -> {
          request.call(NetworkOperations.SET_ACCESS, new SetNetworkAccess(false, Optional.empty()));
          if (isLocal(request)) {
            request.done("Disabled network access.", PATH);
          } else {
            request.dialog("overview/network-closed", "");
          }
        });
  }

  private static void askToDisable(ConsoleRequest request) {
    request.confirm(
        "Disable network access?",
        "Other computers will be disconnected, and their uploads will stop. Links and invitations won’t open there until you enable it again."
            + (isLocal(request)
                ? ""
                : " You are connected over the network, so you will be disconnected too. You can enable it again only on the computer that runs Millrace."),
        "Disable");
  }

  private static boolean isLocal(ConsoleRequest request) {
    return Hosts.isLoopback(request.exchange().clientAddress());
  }
}
