package dev.millrace.http;

import java.io.InputStream;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// One HTTP request and its response. Only the thread that handles the request may use it. All
/// calls block.
public interface Exchange {
  String method();

  /// Whether the request came over the local socket, which only the node's own user can open.
  boolean local();

  /// The IP address of the client, or `local` on the local socket. For a request through a trusted
  /// reverse proxy (see [TrustedProxies]), it is the address that the proxy reports.
  String clientAddress();

  /// Whether the client uses HTTPS, either to this server or to a trusted reverse proxy (see
  /// [TrustedProxies]).
  boolean secure();

  /// Whether it is safe to accept passwords and cookies: the request is [#secure], or it came over
  /// loopback or the local socket and not through a proxy.
  boolean confidential();

  /// The value of a cookie that [#setCookie] has set. Always absent unless [#confidential].
  Optional<String> cookie(String name);

  /// Whether the request has any cookies, including those that [#cookie] doesn't return.
  boolean hasCookies();

  /// Adds a cookie to the response, even if that turns out to be an error response. The cookie
  /// applies to all paths, and is HttpOnly, SameSite=Lax, and Secure under HTTPS.
  ///
  /// @param value printable ASCII without space, quote, comma, semicolon and backslash
  /// @param lifetime the cookie's lifetime, or empty to keep it until the browser closes
  void setCookie(String name, String value, Optional<Duration> lifetime);

  /// Makes the response delete a cookie.
  default void clearCookie(String name) {
    setCookie(name, "", Optional.of(Duration.ZERO));
  }

  /// The certificate with which a TLS client authenticated. The result is empty for plain
  /// connections and for clients that presented none.
  ///
  /// The certificate was verified in the handshake, which may have happened long ago, or even on an
  /// earlier connection. A handler that needs to know whether its owner is still authorized must
  /// check on every request.
  Optional<X509Certificate> peerCertificate();

  /// The path in its original, percent-encoded form, without [HttpHandler#basePath].
  String path();

  /// Converts a URL to the form that clients must use behind a reverse proxy, by prefixing an
  /// absolute path with [HttpHandler#basePath]. For example, `/files` becomes `/millrace/files`.
  /// Other URLs are returned unchanged.
  String external(String address);

  Query query();

  /// The query in its original, percent-encoded form, without the `?`. The result is empty when
  /// there is none.
  String rawQuery();

  /// The value of a header field that can occur only once.
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT when there are several
  Optional<String> header(String name);

  /// All header fields, by their names in lower case. The values of a repeated field are joined by
  /// commas. Each character of a value is one byte as it was sent.
  Map<String, String> headers();

  /// The header fields whose names begin with `prefix` (in lower case). The keys are the rest of
  /// the names, in lower case.
  Map<String, String> headersWithPrefix(String prefix);

  /// The declared length of the body, or empty if the body is chunked or absent.
  OptionalLong bodyBytes();

  /// Whether the request has a body length or a transfer coding.
  boolean announcesBody();

  /// Returns the request body. Reads throw an `IOException` if the sender stops early, stalls or is
  /// too slow. The error response then gives that reason, whatever the handler does with the
  /// exception.
  InputStream body();

  /// The whole body.
  ///
  /// @throws dev.millrace.base.MillraceException TOO_LARGE for more than `limitBytes`
  byte[] body(int limitBytes);

  /// Sends an interim response (103, RFC 8297) with headers that the client needs in order to
  /// complete its request.
  void announce(Map<String, String> headers);

  /// Sends a complete response.
  void respond(Response response);

  /// Streams a response as it is produced. If `body` fails before anything has been sent, the
  /// client gets an error response. If it fails later, the connection is aborted, so that the
  /// client can't mistake a partial body for a complete one.
  ///
  /// @param length the length of the body, if known; otherwise the response is chunked
  void respond(int status, Map<String, String> headers, OptionalLong length, BodyWriter body);

  /// Upgrades the connection to a WebSocket, which outlives the request.
  ///
  /// @param limitBytes the maximum size of an incoming message
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT if the request isn't a WebSocket
  ///   handshake
  void upgrade(int limitBytes, TextSocket.Listener listener);

  /// Upgrades the connection to Millrace's minimal RPC protocol (see [CallHandler]), and hands it
  /// to a handler that outlives the request.
  ///
  /// @param limitBytes the maximum size of a call
  void upgradeToCalls(int limitBytes, CallHandler handler);

  /// Whether the response head has been sent, so that the response can no longer be replaced.
  boolean committed();

  /// The response status, once the response is [#committed].
  int status();

  /// Whether the server is shutting down and waiting for this request. An endless response should
  /// then finish.
  boolean stopping();
}
