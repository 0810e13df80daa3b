package dev.millrace.gateway;

import dev.millrace.client.access.Permission;
import dev.millrace.client.operation.Operation;
import dev.millrace.http.Route;
import java.util.Optional;

/// An API route, together with its required permission and its declaration.
public sealed interface ApiRoute {
  /// Returns the route, which authenticates its caller and checks the permission.
  Route route();

  Permission permission();

  /// Returns the operation that this route serves, or empty for a custom route.
  default Optional<Operation<?, ?>> operation() {
    return this instanceof OfOperation it ? Optional.of(it.declared()) : Optional.empty();
  }

  /// The route of an operation.
  record OfOperation(Route route, Operation<?, ?> declared) implements ApiRoute {
    @Override
    public Permission permission() {
      return declared.permission();
    }
  }

  /// A route that streams bytes, or whose JSON has a codec of its own.
  record Custom(Route route, Permission permission, RouteSchema schema) implements ApiRoute {}
}
