package dev.millrace.gateway;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Admin;
import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.PrimaryJobs;
import dev.millrace.http.Exchange;
import dev.millrace.http.HttpHandler;
import dev.millrace.http.Route;
import dev.millrace.http.Router;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the API calls that gateways forward to other cluster members. Every node handles calls
/// about its own disks and sandbox. The primary balancer (the active job scheduler) handles calls
/// about jobs, and the leader of the masters handles the rest. A call sent to the wrong node fails
/// with NOT_LEADER. The port that serves this API has already authenticated the caller.
/// Thread-safe.
public final class PeerApi implements HttpHandler {
  private final Admin own;
  private final HttpHandler ownRoutes;
  private volatile @Nullable HttpHandler leading;
  private volatile Supplier<Optional<HttpHandler>> balancing = Optional::empty;

  /// @param own administers only this node
  public PeerApi(Admin own) {
    this.own = own;
    this.ownRoutes = router(CustomRoute.boundTo(new AdminRoutes(own), AdminRoutes.ROUTES));
  }

  /// Starts serving the leader's routes, until [#follow] is called.
  public void lead(ClusterAdmin cluster) {
    List<Route> routes =
        new ArrayList<>(CustomRoute.boundTo(new ClusterRoutes(cluster), ClusterRoutes.ROUTES));
    routes.addAll(CustomRoute.boundTo(new AdminRoutes(own), AdminRoutes.ROUTES));
    leading = router(routes);
  }

  /// Stops serving the leader's routes.
  public void follow() {
    leading = null;
  }

  /// Starts serving the primary balancer's routes, until [#resign] is called.
  ///
  /// @param valid checked for each request, to tell whether the balancer's lease is still valid
  public void balance(PrimaryJobs jobs, BooleanSupplier valid) {
    HttpHandler routes = router(JobRoutes.ofPrimary(jobs));
    balancing = () -> valid.getAsBoolean() ? Optional.of(routes) : Optional.empty();
  }

  /// Stops serving the primary balancer's routes.
  public void resign() {
    balancing = Optional::empty;
  }

  private static HttpHandler router(List<Route> routes) {
    return new Router(routes, _ -> {}, Json::error);
  }

  @Override
  public void handle(Exchange exchange) {
    boolean ofJobs = JobRoutes.covers(exchange.path());
    HttpHandler admin = AdminRoutes.OF_ONE_NODE.contains(exchange.path()) ? ownRoutes : leading;
    HttpHandler handler = ofJobs ? balancing.get().orElse(null) : admin;
    try {
      if (handler == null) {
        // A caller that is still sending its body would see a broken connection, not the refusal.
        skipBody(exchange);
        throw new MillraceException(
            ErrorCode.NOT_LEADER,
            ofJobs
                ? "node: it does not run the jobs now: see 'millrace balancers'"
                : "node: it is not the leading master: send the request to the leader");
      }
      handler.handle(exchange);
    } catch (MillraceException e) {
      if (exchange.committed()) {
        throw e;
      }
      // Respond with JSON here, because the data port would use the error format of its own calls.
      exchange.respond(Json.error(e));
    }
  }

  private static void skipBody(Exchange exchange) {
    try {
      exchange.body().transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // The request is refused in any case.
    }
  }
}
