package dev.millrace.gateway.schema;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of health checks and failures for the OpenAPI document. These records are
/// never instantiated: `JsonSchemas` derives a schema from each, in which every component is a JSON
/// field.
public final class AdminSchemas {
  /// The body of an error response.
  ///
  /// @param code the error code's number
  /// @param name the error code's name, such as `NO_SUCH_KEY`
  public record Failure(
      int code, String name, String message, Optional<Map<String, String>> details) {}

  /// The response to a liveness or readiness probe.
  public record Probe(String status) {}

  /// The top level of an OpenAPI document, whose specification describes the rest.
  public record Description(
      String openapi, Object info, List<Object> security, Object components, Object paths) {}

  private AdminSchemas() {}
}
