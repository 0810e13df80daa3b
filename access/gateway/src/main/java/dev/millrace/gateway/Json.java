package dev.millrace.gateway;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.client.api.AdminJson;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import java.util.HashMap;
import java.util.Map;

/// Reads the JSON of requests, and sends JSON as answers.
final class Json {
  /// The limit for the body of a request that names a few things.
  static final int REQUEST_BYTES = (int) (64 * ByteUnits.KIB);

  /// What a request may take of the heap for each byte that it may have.
  private static final int HEAP_FACTOR = 4;

  private Json() {}

  static void respond(Exchange exchange, JsonObject json) {
    exchange.respond(Response.of(200, ApiNames.JSON, json.bytes()));
  }

  static Response error(int status, ErrorCode code, String message) {
    Map<String, String> headers = new HashMap<>();
    headers.put("Content-Type", ApiNames.JSON);
    if (status == 401) {
      headers.put("WWW-Authenticate", "Bearer");
    } else if (status == 503) {
      headers.put("Retry-After", "1");
    }
    return new Response(status, headers, AdminJson.error(code, message).bytes());
  }

  /// Reads the request's body. A missing body reads as an empty object.
  static JsonObject read(Exchange exchange, int limitBytes) {
    return parse(exchange.body(limitBytes), HEAP_FACTOR * (long) limitBytes);
  }

  /// Parses a body.
  ///
  /// @param mostHeapBytes the memory that the parsed object may take
  static JsonObject parse(byte[] body, long mostHeapBytes) {
    return body.length == 0 ? new JsonObject() : JsonObject.parse(body, mostHeapBytes);
  }
}
