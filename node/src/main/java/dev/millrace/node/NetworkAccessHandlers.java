package dev.millrace.node;

import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.NetworkOperations.NetworkAccess;
import dev.millrace.facade.FrontendService;
import dev.millrace.gateway.HostNames;
import dev.millrace.home.NetworkSwitch;
import dev.millrace.http.Hosts;
import dev.millrace.records.Handlers;
import java.util.Optional;
import java.util.function.Supplier;

/// Implements the API operations that read and change whether a standalone node can be reached from
/// other computers. A cluster's gateway serves them too, but refuses any change.
///
/// @param network turns network access on and off
/// @param api returns the listener once it has started
/// @param url returns the node's public URL
record NetworkAccessHandlers(
    NetworkSwitch network, Supplier<Optional<ApiListener>> api, Supplier<Optional<String>> url) {

  void addTo(FrontendService service) {
    Handlers handlers = service.handlers();
    handlers.add(NetworkOperations.GET_ACCESS, (_, _) -> state());
    handlers.add(
        NetworkOperations.SET_ACCESS,
        (caller, request) -> {
          if (request.enabled()) {
            network.enable(request.address());
          } else {
            network.disable();
          }
          String action = request.enabled() ? "enable-network-access" : "disable-network-access";
          service.audit().record(caller, action, url.get().orElse(""));
          return state();
        });
  }

  private NetworkAccess state() {
    Optional<ApiListener> networkListener = api.get().filter(it -> !Hosts.isLoopback(it.bind()));
    return new NetworkAccess(
        networkListener.isPresent(),
        network.switchable(),
        url.get().orElse(""),
        HostNames.networkAddresses(),
        networkListener.map(ApiListener::fingerprint));
  }
}
