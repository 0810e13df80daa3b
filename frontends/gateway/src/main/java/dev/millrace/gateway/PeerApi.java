package dev.millrace.gateway;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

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
  private final Admin localAdmin;
  private final HttpHandler ownRoutes;
  private volatile @Nullable HttpHandler leaderRoutes;
  private volatile Supplier<Optional<HttpHandler>> balancerRoutes = Optional::empty;

  /// Creates an API that serves only this node's own routes at first.
  ///
  /// @param localAdmin administers only this node
  public PeerApi(Admin localAdmin) {
    this.localAdmin = localAdmin;
    this.ownRoutes = router(GroupRoute.boundTo(localAdmin, ADMINISTRATOR, AdminRoutes.ROUTES));
  }

  /// Starts serving the leader's routes, until [#stopLeaderRoutes] is called.
  public void startLeaderRoutes(ClusterAdmin cluster) {
    List<Route> routes =
        new ArrayList<>(GroupRoute.boundTo(cluster, ADMINISTRATOR, ClusterRoutes.ROUTES));
    routes.addAll(GroupRoute.boundTo(localAdmin, ADMINISTRATOR, AdminRoutes.ROUTES));
    leaderRoutes = router(routes);
  }

  /// Stops serving the leader's routes.
  public void stopLeaderRoutes() {
    leaderRoutes = null;
  }

  /// Starts serving the primary balancer's routes, until [#stopBalancerRoutes] is called.
  ///
  /// @param leaseIsValid checked for each request, to tell whether the balancer's lease is still
  ///   valid
  public void startBalancerRoutes(PrimaryJobs jobs, BooleanSupplier leaseIsValid) {
    HttpHandler routes = router(JobRoutes.ofPrimary(jobs));
    balancerRoutes = () -> leaseIsValid.getAsBoolean() ? Optional.of(routes) : Optional.empty();
  }

  /// Stops serving the primary balancer's routes.
  public void stopBalancerRoutes() {
    balancerRoutes = Optional::empty;
  }

  private static HttpHandler router(List<Route> routes) {
    return new Router(routes, _ -> {}, Json::error);
  }

  @Override
  public void handle(Exchange exchange) {
    boolean isJobRequest = JobRoutes.isJobPath(exchange.path());
    HttpHandler admin =
        AdminRoutes.NODE_LOCAL_PATHS.contains(exchange.path()) ? ownRoutes : leaderRoutes;
    HttpHandler handler = isJobRequest ? balancerRoutes.get().orElse(null) : admin;
    try {
      if (handler == null) {
        // A caller that is still sending its body would see a broken connection, not the refusal.
        skipBody(exchange);
        throw new MillraceException(
            ErrorCode.NOT_LEADER,
            isJobRequest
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
