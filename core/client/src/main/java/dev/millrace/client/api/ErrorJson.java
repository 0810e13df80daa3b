package dev.millrace.client.api;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.util.Map;

/// Converts errors to and from the JSON of the HTTP API.
public final class ErrorJson {
  private ErrorJson() {}

  /// Encodes an error with its stable code number, its name and its message.
  public static JsonObject error(ErrorCode code, String message) {
    return new JsonObject()
        .with("code", code.number())
        .with("name", code.name())
        .with("message", message);
  }

  /// Encodes an exception as an error, and adds a `details` field if it has any details.
  public static JsonObject error(MillraceException failure) {
    JsonObject json = error(failure.code(), String.valueOf(failure.getMessage()));
    Map<String, String> details = failure.info().details();
    return details.isEmpty() ? json : json.withTextMap("details", details);
  }

  /// Decodes an error into an exception for the caller to throw.
  public static MillraceException error(JsonObject json) {
    return new MillraceException(ErrorCode.ofNumber(json.integer("code")), json.text("message"))
        .withDetails(json.has("details") ? json.textMap("details") : Map.of());
  }
}
