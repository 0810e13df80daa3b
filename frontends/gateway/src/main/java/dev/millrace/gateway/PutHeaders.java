package dev.millrace.gateway;

import dev.millrace.base.Bytes;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.S3Attributes;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.FileJson;
import dev.millrace.client.api.ImportJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.Exchange;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.Precondition;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Parses the HTTP headers of an upload through the native API into a `PutRequest`.
final class PutHeaders {
  private static final int MD5_BYTES = 16;

  private PutHeaders() {}

  /// Adds the header fields that [#read] reads to the declaration of a route.
  static RouteSchema describe(RouteSchema route) {
    return route
        .header(
            "If-None-Match",
            String.class,
            "With *, stores the object only if the key doesn't exist")
        .header("If-Match", String.class, "Stores the object only if the current ETag matches")
        .header("Content-MD5", String.class, "The digest of the bytes, in base64")
        .header(ApiNames.METADATA, String.class, "A JSON object of strings, in base64")
        .header(ApiNames.FILE_ATTRIBUTES, String.class, "The file attributes as JSON, in base64")
        .header(ApiNames.S3_ATTRIBUTES, String.class, "S3 headers and tags, in base64")
        .header(ApiNames.VERSION, String.class, "The id of the new version")
        .header(ApiNames.EXPECTED_BYTES, long.class, "The total length of a chunked body")
        .header(
            ApiNames.REQUIRE_FULL,
            boolean.class,
            "Fails unless all required copies can be written");
  }

  static PutRequest read(Exchange exchange, ObjectRef ref) {
    return new PutRequest(
        ref.bucket(),
        ref.key(),
        metadata(exchange),
        precondition(exchange),
        expectedBytes(exchange),
        exchange.header("Content-MD5").map(PutHeaders::md5),
        /* progress= */ _ -> {},
        fileAttributes(exchange),
        exchange.header(ApiNames.VERSION).map(VersionId::parse),
        requireFull(exchange),
        exchange.header(ApiNames.S3_ATTRIBUTES).map(PutHeaders::s3).orElse(S3Attributes.NONE));
  }

  /// Parses the header with a file's S3 attributes: its content headers, its tags, and under
  /// `imported` what is preserved from another server, such as the original version id.
  private static S3Attributes s3(String value) {
    JsonObject json =
        JsonObject.parse(unBase64(ApiNames.S3_ATTRIBUTES, value))
            .allow(Set.of("headers", "tags", "imported"));
    return new S3Attributes(
        json.has("headers") ? json.textMap("headers") : Map.of(),
        json.has("tags") ? json.textMap("tags") : Map.of(),
        json.optionalObject("imported", ImportJson::read));
  }

  private static boolean requireFull(Exchange exchange) {
    String value = exchange.header(ApiNames.REQUIRE_FULL).orElse("false");
    if (!value.matches("true|false")) {
      throw invalid(ApiNames.REQUIRE_FULL, value, "not true or false: send one of them");
    }
    return value.equals("true");
  }

  /// Returns the user metadata. It can be sent as one header per entry, or as a single header with
  /// a JSON object in base64. If both have the same entry, the JSON object wins.
  private static Map<String, String> metadata(Exchange exchange) {
    Map<String, String> metadata =
        new HashMap<>(exchange.headersWithPrefix(ApiNames.METADATA_PREFIX));
    exchange
        .header(ApiNames.METADATA)
        .ifPresent(value ->
            metadata.putAll(JsonObject.parse(unBase64(ApiNames.METADATA, value)).asTextMap()));
    return metadata;
  }

  /// Rejects conditional headers that a route doesn't evaluate, so that a modifying request never
  /// silently ignores a condition.
  static void refuseConditions(Exchange exchange, String... names) {
    for (String name : names) {
      exchange
          .header(name)
          .ifPresent(value -> {
            throw invalid(name, value, "no such condition can be set here: remove it");
          });
    }
  }

  private static FileAttributes fileAttributes(Exchange exchange) {
    return exchange
        .header(ApiNames.FILE_ATTRIBUTES)
        .map(value -> FileJson.read(JsonObject.parse(unBase64(ApiNames.FILE_ATTRIBUTES, value))))
        .orElse(FileAttributes.NONE);
  }

  private static Precondition precondition(Exchange exchange) {
    refuseConditions(exchange, "If-Unmodified-Since", "If-Modified-Since");
    Optional<String> ifNoneMatch = exchange.header("If-None-Match");
    Optional<String> ifMatch = exchange.header("If-Match");
    if (ifNoneMatch.isPresent() && ifMatch.isPresent()) {
      throw invalid(
          "If-Match", ifMatch.get(), "can't be combined with If-None-Match: send one of them");
    }
    if (ifNoneMatch.isPresent()) {
      if (!ifNoneMatch.get().equals("*")) {
        throw invalid("If-None-Match", ifNoneMatch.get(), "only * is allowed: send that");
      }
      return new Precondition.Absent();
    }
    return ifMatch
        .<Precondition>map(value -> new Precondition.Matches(etag(value)))
        .orElse(new Precondition.None());
  }

  /// Returns the ETag in an `If-Match` header, without its quotes. `*` and lists are rejected.
  private static String etag(String value) {
    boolean quoted = value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"");
    String etag = quoted ? value.substring(1, value.length() - 1) : value;
    if (etag.isEmpty() || etag.equals("*") || etag.indexOf('"') >= 0 || etag.indexOf(',') >= 0) {
      throw invalid("If-Match", value, "not one entity tag: send the one that must be current");
    }
    return etag;
  }

  /// Returns the length that the body must have. Millrace's expected-length header takes precedence
  /// over `Content-Length`, and also works with chunked encoding.
  private static Optional<Long> expectedBytes(Exchange exchange) {
    Optional<String> expected = exchange.header(ApiNames.EXPECTED_BYTES);
    if (expected.isEmpty()) {
      OptionalLong length = exchange.bodyBytes();
      return length.isPresent() ? Optional.of(length.getAsLong()) : Optional.empty();
    }
    if (!expected.get().matches("\\d{1,18}")) {
      throw invalid(ApiNames.EXPECTED_BYTES, expected.get(), "not a number of bytes: send one");
    }
    return Optional.of(Long.parseLong(expected.get()));
  }

  private static Bytes md5(String value) {
    byte[] md5 = unBase64("Content-MD5", value);
    if (md5.length != MD5_BYTES) {
      throw invalid("Content-MD5", value, "not 16 bytes in base64: send those of the MD5");
    }
    return Bytes.copyOf(md5);
  }

  private static byte[] unBase64(String header, String value) {
    try {
      return Base64.getDecoder().decode(value);
    } catch (IllegalArgumentException e) {
      throw invalid(header, value, "not base 64: encode the bytes in base64");
    }
  }

  private static MillraceException invalid(String header, String value, String why) {
    return MillraceException.invalid(
        "header " + header + " '" + Text.printable(value) + "': " + why);
  }
}
