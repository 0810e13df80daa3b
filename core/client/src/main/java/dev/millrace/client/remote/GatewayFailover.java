package dev.millrace.client.remote;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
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
import java.util.function.Supplier;

/// Sends calls to one gateway of a cluster, and goes on to the next when that one fails. A call
/// tries each gateway once. Thread-safe.
final class GatewayFailover implements Dispatch {
  /// A gateway that took this long to refuse has waited for the cluster. The next one would only
  /// wait again.
  private static final Duration LATE_REFUSAL = Duration.ofSeconds(5);

  private final Supplier<List<Gateway>> finder;
  private final Clock clock;
  private final ApiPool pool = new ApiPool();
  private volatile Gateway current;

  /// @param finder gives at least one gateway. It is asked again after a failure, because gateways
  ///   and tokens change
  GatewayFailover(Supplier<List<Gateway>> finder, Clock clock) {
    this.finder = finder;
    this.clock = clock;
    this.current = finder.get().getFirst();
  }

  @Override
  public <T> T attempt(BooleanSupplier repeatable, Function<Api, T> call) {
    Set<Api> tried = new HashSet<>();
    MillraceException told = null;
    Gateway gateway = current;
    while (true) {
      Api api = api(gateway);
      long startNanos = clock.nanoTime();
      try {
        return call.apply(api);
      } catch (MillraceException e) {
        if (!Dispatch.mayGoOn(e, repeatable)) {
          throw e;
        }
        tried.add(api);
        // That a gateway is down says less than what another one did with the call.
        told = told != null && e.getCause() instanceof Api.Unreached ? told : e;
        Optional<Gateway> next = next(gateway, tried);
        next.ifPresent(other -> current = other);
        boolean refusedLate =
            !(e.getCause() instanceof IOException)
                && clock.nanoTime() - startNanos > LATE_REFUSAL.toNanos();
        if (next.isEmpty() || refusedLate) {
          throw told;
        }
        gateway = next.get();
      }
    }
  }

  /// Goes round the list, so that two gateways that fail do not take turns.
  private Optional<Gateway> next(Gateway failed, Set<Api> tried) {
    List<Gateway> all = new ArrayList<>(finder.get());
    int index = all.stream().map(Gateway::address).toList().indexOf(failed.address());
    Collections.rotate(all, -Math.max(0, index));
    return all.stream().filter(gateway -> !tried.contains(api(gateway))).findFirst();
  }

  private Api api(Gateway gateway) {
    return pool.get(gateway.address() + gateway.token().authorization(), () -> new Api(gateway));
  }

  @Override
  public Dispatch ownNode() {
    return finder.get().stream()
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
