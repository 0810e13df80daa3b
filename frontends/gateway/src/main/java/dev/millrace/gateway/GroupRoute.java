package dev.millrace.gateway;

import dev.millrace.client.access.Permission;
import dev.millrace.http.Exchange;
import dev.millrace.http.Route;
import java.util.List;
import java.util.function.Function;

/// A declared route and its handler.
///
/// @param <G> the route group: the object that the handler uses, such as `BucketRoutes` or `Admin`.
///   An instance accesses the store on behalf of one caller
sealed interface GroupRoute<G> permits CustomRoute, OperationRoute {
  /// Returns the URL path with placeholders, such as `/api/v1/jobs/{job}`.
  String template();

  /// Converts this declaration to a route that a router can serve.
  ///
  /// @param permission the permission that `group` checks
  /// @param group returns the route group for a request's caller, or throws if the caller isn't
  ///   allowed
  ApiRoute toRoute(Permission permission, Function<Exchange, G> group);

  /// Returns routes that use the same `group` instance for every request, and leave it to their
  /// router to authenticate the caller.
  static <G> List<Route> boundTo(
      G group, Permission permission, List<? extends GroupRoute<G>> routes) {
    return routes.stream().map(it -> it.toRoute(permission, _ -> group).route()).toList();
  }
}
