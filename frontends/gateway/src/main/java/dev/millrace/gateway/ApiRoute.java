package dev.millrace.gateway;

import dev.millrace.client.access.Permission;
import dev.millrace.client.operation.Operation;
import dev.millrace.http.Route;

/// An HTTP API route, together with its required permission and the declaration from which its
/// OpenAPI description is built. A route is either generated from an `Operation`, which declares an
/// API call with request and response records, or has a custom handler.
public sealed interface ApiRoute {
  /// Returns the route, which authenticates its caller and checks the permission, unless that is
  /// `ANYONE`.
  Route route();

  Permission permission();

  /// A route that is generated from an `Operation`.
  record OfOperation(Route route, Operation<?, ?> declared) implements ApiRoute {
    @Override
    public Permission permission() {
      return declared.permission();
    }
  }

  /// A route with a custom handler, because it streams bytes or converts its JSON itself.
  record Custom(Route route, Permission permission, RouteSchema schema) implements ApiRoute {}
}
