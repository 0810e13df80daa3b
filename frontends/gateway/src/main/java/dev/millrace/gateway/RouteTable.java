package dev.millrace.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Access;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Permission;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.gateway.schema.AdminSchemas;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import dev.millrace.http.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Collects the API's routes. Each route authenticates its caller, checks the required permission,
/// and then runs with that caller's permissions. A route with the permission `ANYONE` treats every
/// caller as anonymous.
final class RouteTable {
  private final RequestAuthenticator authenticator;
  private final Access access;
  private final List<ApiRoute> routes = new ArrayList<>();

  @GuardedBy("this")
  private byte @Nullable [] description;

  RouteTable(RequestAuthenticator authenticator, Access access) {
    this.authenticator = authenticator;
    this.access = access;
  }

  List<ApiRoute> routes() {
    return List.copyOf(routes);
  }

  /// Adds routes with hand-written handlers, as opposed to those derived from an `Operation`.
  ///
  /// @param handlerFactory creates the object that handles one request, given the caller's view of
  ///   the store
  <G> void add(
      Permission permission, List<CustomRoute<G>> declared, Function<Millrace, G> handlerFactory) {
    for (CustomRoute<G> custom : declared) {
      String template = custom.schema().template();
      Route route =
          custom.toRoute(
              permission == Permission.ANYONE,
              exchange -> handlerFactory.apply(authorize(exchange, permission, template)));
      routes.add(new ApiRoute.Custom(route, permission, custom.schema()));
    }
  }

  /// Adds the route of an `Operation`, which is an API call whose request and response are records
  /// that are converted from and to JSON.
  <Q extends Record, A extends Record> void add(Operation<Q, A> operation) {
    String template = ApiNames.ROOT + operation.path();
    // If the operation has no body, the request's fields that aren't in the path are its query
    // parameters. An operation with a body has none.
    Set<String> parameters =
        RecordJson.fieldNames(operation.request()).stream()
            .filter(name -> !operation.hasBody() && !template.contains("{" + name + "}"))
            .collect(Collectors.toSet());
    Route.Action action =
        (exchange, path) -> {
          Millrace millrace = authorize(exchange, operation.permission(), operation.name());
          if (operation.confidential() && !exchange.confidential()) {
            throw new MillraceException(
                ErrorCode.ACCESS_DENIED,
                operation.name()
                    + ": passwords from other machines are only accepted over HTTPS: use an address with https://");
          }
          Map<String, String> values = new HashMap<>(path);
          parameters.forEach(
              name -> exchange.query().optional(name).ifPresent(it -> values.put(name, it)));
          byte[] body = operation.hasBody() ? exchange.body(Json.REQUEST_BYTES) : new byte[0];
          A response =
              millrace.call(operation, RecordJson.request(body, values, operation.request()));
          exchange.respond(
              new Response(
                  200,
                  Map.of("Content-Type", ApiNames.JSON, "Cache-Control", "no-store"),
                  RecordJson.bytes(response)));
        };
    boolean allowsAnonymous = operation.permission() == Permission.ANYONE;
    routes.add(
        new ApiRoute.OfOperation(
            new Route(operation.method(), template, allowsAnonymous, parameters, action),
            operation));
  }

  /// Adds the route that serves the OpenAPI description of all routes. It is added last.
  void addDescription() {
    CustomRoute<RouteTable> route =
        RouteSchema.of("describe-api", "GET /openapi.json", "Describes the API in OpenAPI 3.1")
            .responds(AdminSchemas.Description.class)
            .handledBy((table, exchange, _) ->
                exchange.respond(Response.of(200, ApiNames.JSON, table.description())));
    add(Permission.ANYONE, List.of(route), _ -> this);
  }

  private synchronized byte[] description() {
    if (description == null) {
      description = OpenApi.describe(routes);
    }
    return description;
  }

  private Millrace authorize(Exchange exchange, Permission permission, String what) {
    Caller caller =
        permission == Permission.ANYONE
            ? Caller.anonymous(exchange.clientAddress())
            : authenticator.authenticate(exchange);
    permission.check(caller, what);
    return access.as(caller);
  }
}
