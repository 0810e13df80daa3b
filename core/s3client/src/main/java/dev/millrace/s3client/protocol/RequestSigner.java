package dev.millrace.s3client.protocol;

import dev.millrace.base.Bytes;
import dev.millrace.base.Text;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Signs requests to another S3 server, with Signature Version 4. Thread-safe.
public final class RequestSigner {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final String accessKey;
  private final String secretKey;
  private final Optional<String> sessionToken;
  private final String region;

  public RequestSigner(
      String accessKey, String secretKey, Optional<String> sessionToken, String region) {
    this.accessKey = accessKey;
    this.secretKey = secretKey;
    this.sessionToken = sessionToken;
    this.region = region;
  }

  public String region() {
    return region;
  }

  /// Returns the canonical query string that is signed.
  public static String query(Map<String, String> parameters) {
    return new TreeMap<>(parameters)
        .entrySet().stream()
            .map(it -> UriCoding.encode(it.getKey()) + "=" + UriCoding.encode(it.getValue()))
            .collect(Collectors.joining("&"));
  }

  /// Returns the signing headers for a request that has no headers of its own.
  public Map<String, String> sign(
      String method, String host, String path, String query, Bytes body, long nowMillis) {
    return sign(method, host, path, query, Map.of(), body, nowMillis);
  }

  /// Returns all headers to send, except `Host`. The signature covers all of them.
  ///
  /// @param host the value of the `Host` header
  /// @param path the encoded path
  /// @param query the result of [#query]
  /// @param requestHeaders the request's own headers, with names in lower case
  public Map<String, String> sign(
      String method,
      String host,
      String path,
      String query,
      Map<String, String> requestHeaders,
      Bytes body,
      long nowMillis) {
    String payloadHash = Text.hex(Hasher.digest("SHA-256").finish(body));
    String time = TIME.format(Instant.ofEpochMilli(nowMillis));
    SortedMap<String, String> headers = new TreeMap<>(requestHeaders);
    headers.putAll(Map.of("host", host, "x-amz-content-sha256", payloadHash, "x-amz-date", time));
    sessionToken.ifPresent(token -> headers.put("x-amz-security-token", token));
    String names = String.join(";", headers.keySet());
    String fields =
        headers.entrySet().stream()
            .map(it -> it.getKey() + ":" + it.getValue().strip().replaceAll("\\s+", " ") + "\n")
            .collect(Collectors.joining());
    String request = String.join("\n", method, path, query, fields, names, payloadHash);
    String scope = time.substring(0, time.indexOf('T')) + "/" + region + "/s3/aws4_request";
    String signature =
        new SigningKey(secretKey, scope)
            .sign(String.join("\n", SigningKey.ALGORITHM, time, scope, SigningKey.sha256(request)));
    headers.remove("host");
    headers.put(
        "authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(SigningKey.ALGORITHM, accessKey, scope, names, signature));
    return headers;
  }
}
