package dev.millrace.client.remote;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Sends calls to one of a cluster's gateways, and fails over to the next if it fails. A call tries
/// each gateway at most once. Thread-safe.
final class GatewayFailover implements NodeDispatcher {
  /// A gateway that took this long to reject a call was waiting for the cluster, so trying the next
  /// gateway would only repeat the wait.
  private static final Duration LATE_REFUSAL = Duration.ofSeconds(5);

  private final GatewaySource source;
  private final Clock clock;
  private final ApiPool pool;
  private volatile Gateway current;

  GatewayFailover(GatewaySource source, Clock clock) {
    this.source = source;
    this.clock = clock;
    this.pool = new ApiPool(source::canFailOver);
    this.current = source.gateways().getFirst();
  }

  @Override
  public <T> T attempt(BooleanSupplier repeatable, Function<ApiClient, T> call) {
    Set<ApiClient> tried = new HashSet<>();
    MillraceException errorToReport = null;
    Gateway gateway = current;
    while (true) {
      ApiClient api = api(gateway);
      long startNanos = clock.nanoTime();
      try {
        T result = call.apply(api);
        source.responded(
            gateway.address(),
            () ->
                RemoteOperations.call(api, NetworkOperations.LIST_GATEWAYS, Operation.NONE)
                    .gateways());
        return result;
      } catch (MillraceException e) {
        if (!NodeDispatcher.mayGoOn(e, repeatable)) {
          throw e;
        }
        tried.add(api);
        // Keep an earlier error if this gateway couldn't be reached, because an error from a
        // gateway that handled the call is more useful.
        errorToReport =
            errorToReport != null && e.getCause() instanceof ApiClient.NotConnected
                ? errorToReport
                : e;
        Optional<Gateway> next = next(gateway, tried);
        next.ifPresent(other -> current = other);
        // Without an `IOException` as its cause, the error is the gateway's own response and not a
        // network failure.
        boolean refusedLate =
            !(e.getCause() instanceof IOException)
                && clock.nanoTime() - startNanos > LATE_REFUSAL.toNanos();
        if (next.isEmpty() || refusedLate) {
          throw errorToReport;
        }
        gateway = next.get();
      }
    }
  }

  @Override
  public boolean failsOver() {
    return source.canFailOver();
  }

  /// Returns the next untried gateway in round-robin order, so that calls don't alternate between
  /// two failing gateways.
  private Optional<Gateway> next(Gateway failed, Set<ApiClient> tried) {
    List<Gateway> all = new ArrayList<>(source.gateways());
    int index = all.stream().map(Gateway::address).toList().indexOf(failed.address());
    Collections.rotate(all, -Math.max(0, index));
    return all.stream().filter(gateway -> !tried.contains(api(gateway))).findFirst();
  }

  private ApiClient api(Gateway gateway) {
    return pool.get(
        gateway.address() + gateway.token().authorization(), () -> new ApiClient(gateway));
  }

  @Override
  public NodeDispatcher ownNode() {
    return source.gateways().stream()
        .filter(Gateway::own)
        .findFirst()
        .map(this::api)
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.PRECONDITION_FAILED,
                "home: this command acts on the local node, but no node is running in this home: run it on the machine of the node that you want to manage, using that node's home"));
  }

  @Override
  public void close() {
    pool.close();
  }
}
