package dev.millrace.http;

/// Answers requests, each on its own virtual thread. An exception becomes an error answer. When the
/// answer has already begun, an exception ends the connection.
@FunctionalInterface
public interface HttpHandler {
  void handle(Exchange exchange);

  /// Whether requests may have a `Content-Encoding`. The server never decodes one.
  default boolean takesContentEncoding() {
    return false;
  }

  /// Whether the server goes on reading a body for a while after an early answer, for clients that
  /// read only when they have sent everything. For a request with `X-Forwarded-For` it always does.
  default boolean lingers() {
    return false;
  }

  /// Whether each GET and HEAD request runs in a [dev.millrace.base.ReadScope], so that its catalog
  /// queries share one read barrier. A response of unknown length ends the scope.
  default boolean sharesReadBarrier() {
    return false;
  }

  /// The path under which a proxy offers this server, such as `/millrace`, or an empty text. The
  /// server removes it from requests that still have it, and adds it to a `Location` that is a
  /// path.
  default String basePath() {
    return "";
  }
}
