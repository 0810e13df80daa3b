package dev.millrace.http;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/// Dispatches each request to its route. Access is denied by default: unless its route is marked as
/// open to anyone, every request is authenticated first, even if its path is unknown. A `GET` route
/// also serves `HEAD`, for which the exchange omits the body.
public final class Router implements HttpHandler {
  private record Entry(Route route, List<String> segments) {}

  private final List<Entry> entries;
  private final Authenticator authenticator;
  private final ErrorBody errors;

  public Router(List<Route> routes, Authenticator authenticator, ErrorBody errors) {
    this.entries = routes.stream().map(route -> new Entry(route, route.segments())).toList();
    this.authenticator = authenticator;
    this.errors = errors;
  }

  @Override
  public void handle(Exchange exchange) {
    List<String> segments = List.of(exchange.path().split("/", -1));
    String method = exchange.method().equals("HEAD") ? "GET" : exchange.method();
    List<Route> samePath = new ArrayList<>();
    for (Entry entry : entries) {
      if (matches(entry.segments, segments)) {
        samePath.add(entry.route);
      }
    }
    Optional<Route> found = samePath.stream().filter(r -> r.method().equals(method)).findFirst();
    if (found.isEmpty() || !found.get().open()) {
      authenticator.authenticate(exchange);
    }
    if (found.isPresent()) {
      Route route = found.get();
      if (route.checksParameters()) {
        exchange.query().requireOnly(route.parameters());
      }
      route.action().handle(exchange, pathValues(route.segments(), segments));
    } else if (samePath.isEmpty()) {
      exchange.respond(
          errors.of(
              404,
              ErrorCode.INVALID_ARGUMENT,
              "path '%s': no such route: see docs/api.md"
                  .formatted(Text.printable(exchange.path()))));
    } else {
      refuseMethod(exchange, samePath);
    }
  }

  private void refuseMethod(Exchange exchange, List<Route> samePath) {
    TreeSet<String> allowed = new TreeSet<>();
    for (Route route : samePath) {
      allowed.add(route.method());
      if (route.method().equals("GET")) {
        allowed.add("HEAD");
      }
    }
    String list = String.join(", ", allowed);
    Response refusal =
        errors.of(
            405,
            ErrorCode.INVALID_ARGUMENT,
            "method %s: not allowed for %s: use %s"
                .formatted(
                    Text.printable(exchange.method()), Text.printable(exchange.path()), list));
    Map<String, String> headers = new HashMap<>(refusal.headers());
    headers.put("Allow", list);
    exchange.respond(new Response(refusal.status(), headers, refusal.body()));
  }

  private static boolean matches(List<String> template, List<String> segments) {
    if (template.size() != segments.size()) {
      return false;
    }
    for (int i = 0; i < template.size(); i++) {
      boolean same =
          isPlaceholder(template.get(i))
              ? !segments.get(i).isEmpty()
              : template.get(i).equals(segments.get(i));
      if (!same) {
        return false;
      }
    }
    return true;
  }

  private static Map<String, String> pathValues(List<String> template, List<String> segments) {
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < template.size(); i++) {
      if (isPlaceholder(template.get(i))) {
        String name = template.get(i).substring(1, template.get(i).length() - 1);
        values.put(name, PercentCoding.decodeStrictly("path segment " + name, segments.get(i)));
      }
    }
    return values;
  }

  private static boolean isPlaceholder(String segment) {
    return segment.startsWith("{");
  }
}
