package dev.millrace.client.remote;

import dev.millrace.client.operation.NetworkOperations.VerifiedGateway;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;

/// Tells a client which gateways it may call. Implementations must be thread-safe.
@FunctionalInterface
public interface GatewaySource {
  /// Returns at least one gateway, the preferred one first. It is called again after a failure,
  /// because gateways and tokens change.
  List<Gateway> gateways();

  /// Whether a call that fails now could be retried on another gateway. If not, the client waits
  /// longer for an unresponsive gateway. It also lets the gateway choose the ids of new versions,
  /// because the client needs its own ids only to keep a retried put from storing a file twice.
  default boolean canFailOver() {
    return true;
  }

  /// Called after each successful call, so it must be cheap. An implementation can use it to
  /// refresh its list of gateways occasionally.
  ///
  /// @param list asks the gateway that responded for the cluster's current gateways
  default void responded(URI gateway, Supplier<List<VerifiedGateway>> list) {}
}
