package dev.millrace.s3client;

import dev.millrace.base.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A request to an S3 server.
///
/// @param path the bucket and key, not encoded and without a leading slash
/// @param headers with names in lower case
public record Request(
    String method,
    String path,
    Map<String, String> query,
    Map<String, String> headers,
    Optional<Bytes> body) {

  /// A request without a body.
  public static Request of(String method, String path, Map<String, String> query) {
    return new Request(method, path, query, Map.of(), Optional.empty());
  }

  /// Creates a request for one version of an object.
  ///
  /// @param extraQuery additional query parameters
  public static Request of(
      String method, String bucket, ListedVersion version, Map<String, String> extraQuery) {
    Map<String, String> query = new HashMap<>(extraQuery);
    if (!version.id().isEmpty()) {
      query.put("versionId", version.id());
    }
    return of(method, bucket + "/" + version.key(), query);
  }

  public static Request get(String path, Map<String, String> query) {
    return of("GET", path, query);
  }

  public static Request put(String path, Map<String, String> query, Bytes body) {
    return new Request("PUT", path, query, Map.of(), Optional.of(body));
  }

  /// Returns this request for a range of the object's bytes.
  ///
  /// @param range `FIRST-LAST` or `FIRST-`
  public Request range(String range) {
    return new Request(method, path, query, Map.of("range", "bytes=" + range), body);
  }
}
