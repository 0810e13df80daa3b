package dev.millrace.gateway;

import dev.millrace.base.Check;
import dev.millrace.http.Exchange;
import dev.millrace.http.Route;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// An HTTP API route whose handler reads the request and writes the response itself, instead of
/// being generated from an `Operation` declaration.
///
/// @param <G> the route group: the class that contains the handler method, such as `BucketRoutes`.
///   An instance accesses the store on behalf of one caller
record CustomRoute<G>(RouteSchema schema, Handler<G> handler) {
  @FunctionalInterface
  interface Handler<G> {
    /// Handles one request.
    ///
    /// @param path the decoded values of the path template's variables
    void handle(G group, Exchange exchange, Map<String, String> path);
  }

  CustomRoute {
    Check.that(!schema.responses().isEmpty(), "route %s declares no answer", schema.name());
  }

  /// Returns routes that use the same `group` instance for every request, and check no permission.
  static <G> List<Route> boundTo(G group, List<CustomRoute<G>> routes) {
    return routes.stream().map(route -> route.toRoute(false, _ -> group)).toList();
  }

  /// Converts this declaration to a route that a router can serve.
  ///
  /// @param isPublic whether the route needs no authentication
  /// @param group returns the route group for a request's caller, or throws if the caller isn't
  ///   allowed
  Route toRoute(boolean isPublic, Function<Exchange, G> group) {
    return new Route(
        schema.method(),
        schema.template(),
        isPublic,
        schema.queryNames(),
        (exchange, path) -> handler.handle(group.apply(exchange), exchange, path));
  }
}
