package dev.millrace.http;

import dev.millrace.base.Check;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// An HTTP method and path that a frontend serves.
///
/// @param template such as `/api/v1/buckets/{name}`, where a name in braces matches one path
///   segment
/// @param open whether the route needs no authentication
/// @param parameters the allowed query parameters; others are rejected
public record Route(
    String method, String template, boolean open, Set<String> parameters, Action action) {

  /// Handles the requests to a route.
  @FunctionalInterface
  public interface Action {
    /// Handles one request.
    ///
    /// @param path the decoded values of the template's placeholders, by name
    void handle(Exchange exchange, Map<String, String> path);
  }

  private static final Set<String> ANY_PARAMETERS = Set.of("*");

  public Route {
    Check.that(template.startsWith("/"), "route %s", template);
    parameters = Set.copyOf(parameters);
  }

  public static Route of(String method, String template, Action action, String... parameters) {
    return new Route(method, template, false, Set.of(parameters), action);
  }

  /// A route that needs no authentication.
  public static Route open(String method, String template, Action action) {
    return new Route(method, template, true, Set.of(), action);
  }

  /// Creates a route for browsers that needs no authentication here and accepts any query
  /// parameters. Its action parses [Exchange#rawQuery] itself, because HTML forms repeat names and
  /// encode a space as `+`.
  public static Route page(String method, String template, Action action) {
    return new Route(method, template, true, ANY_PARAMETERS, action);
  }

  boolean checksParameters() {
    return !parameters.equals(ANY_PARAMETERS);
  }

  List<String> segments() {
    return List.of(template.split("/", -1));
  }
}
