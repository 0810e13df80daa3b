package dev.millrace.node;

import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.NetworkOperations.NetworkAccess;
import dev.millrace.facade.FrontendService;
import dev.millrace.gateway.HostNames;
import dev.millrace.home.NetworkSwitch;
import dev.millrace.http.Hosts;
import java.util.Optional;
import java.util.function.Supplier;

/// Connects the operations for network access to the switch and the running API.
///
/// @param api returns the listener once it has started
record NetworkAccessHandlers(
    NetworkSwitch network, Supplier<Optional<ApiListener>> api, Supplier<Optional<String>> url) {

  void addTo(FrontendService service) {
    service.handlers().add(NetworkOperations.GET_ACCESS, (_, _) -> state());
    service
        .handlers()
        .add(
            NetworkOperations.SET_ACCESS,
            (caller, request) -> {
              if (request.enabled()) {
                network.enable(request.address());
              } else {
                network.disable();
              }
              String action =
                  request.enabled() ? "enable-network-access" : "disable-network-access";
              service.audit().record(caller, action, url.get().orElse(""));
              return state();
            });
  }

  private NetworkAccess state() {
    Optional<ApiListener> open = api.get().filter(it -> !Hosts.isLoopback(it.bind()));
    return new NetworkAccess(
        open.isPresent(),
        network.switchable(),
        url.get().orElse(""),
        HostNames.networkAddresses(),
        open.map(ApiListener::fingerprint));
  }
}
