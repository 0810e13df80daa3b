package dev.millrace.gateway;

import static dev.millrace.gateway.OperationRoute.route;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.client.api.AdminOperations;
import dev.millrace.client.api.AdminOperations.Sessions;
import dev.millrace.client.api.JsonObject;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.gateway.schema.AdminSchemas;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The routes for supervisors and monitoring. The probes need no authentication, and reveal only
/// whether the node is live or ready, and the reason if it isn't ready.
final class HealthRoutes {
  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

  /// The routes that need no token.
  static final List<CustomRoute<HealthRoutes>> PROBES =
      List.of(
          RouteSchema.at("live", "GET", "/health/live", "Checks that the process is alive")
              .responds(AdminSchemas.Probe.class)
              .handledBy(HealthRoutes::live),
          RouteSchema.at(
                  "ready",
                  "GET",
                  "/health/ready",
                  "Checks whether the node is ready to serve requests")
              .responds(AdminSchemas.Probe.class)
              .handledBy(HealthRoutes::ready));

  static final List<GroupRoute<HealthRoutes>> ROUTES =
      List.of(
          route(
              AdminOperations.COUNT_SESSIONS,
              (health, _) -> new Sessions(health.connections.getAsInt() - 1)),
          RouteSchema.at("metrics", "GET", "/metrics", "Shows the metrics")
              .responds(
                  ResponseSchema.of(
                      200, "Metrics in the Prometheus text format", Body.bytes("text/plain")))
              .handledBy(HealthRoutes::metrics));

  private final Supplier<Optional<String>> notReadyReason;
  private final ApiMetrics metrics;
  private final IntSupplier connections;

  HealthRoutes(
      Supplier<Optional<String>> notReadyReason, ApiMetrics metrics, IntSupplier connections) {
    this.notReadyReason = notReadyReason;
    this.metrics = metrics;
    this.connections = connections;
  }

  private void live(Exchange exchange, Map<String, String> path) {
    Json.respond(exchange, new JsonObject().with("status", "live"));
  }

  private void ready(Exchange exchange, Map<String, String> path) {
    Optional<String> reason = notReadyReason.get();
    if (reason.isEmpty()) {
      Json.respond(exchange, new JsonObject().with("status", "ready"));
    } else {
      exchange.respond(Json.error(503, ErrorCode.UNAVAILABLE, "node: not ready: " + reason.get()));
    }
  }

  private void metrics(Exchange exchange, Map<String, String> path) {
    exchange.respond(Response.of(200, PROMETHEUS_TEXT, metrics.scrape().getBytes(UTF_8)));
  }
}
