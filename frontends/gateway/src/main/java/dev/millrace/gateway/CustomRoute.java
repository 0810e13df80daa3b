package dev.millrace.gateway;

import dev.millrace.base.Check;
import dev.millrace.client.access.Permission;
import dev.millrace.http.Exchange;
import dev.millrace.http.Route;
import java.util.Map;
import java.util.function.Function;

/// An HTTP API route whose handler reads the request and writes the response itself, instead of
/// being generated from an `Operation` declaration.
record CustomRoute<G>(RouteSchema schema, Handler<G> handler) implements GroupRoute<G> {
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

  @Override
  public String template() {
    return schema.template();
  }

  @Override
  public ApiRoute toRoute(Permission permission, Function<Exchange, G> group) {
    var route =
        new Route(
            schema.method(),
            template(),
            permission == Permission.ANYONE,
            schema.queryNames(),
            (exchange, path) -> handler.handle(group.apply(exchange), exchange, path));
    return new ApiRoute.Custom(route, permission, schema);
  }
}
