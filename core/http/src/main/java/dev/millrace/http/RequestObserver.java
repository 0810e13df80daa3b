package dev.millrace.http;

/// Receives metrics about every HTTP response, except to requests that Jetty itself rejects. Calls
/// on an upgraded connection ([CallHandler]) aren't reported. It is called on the request's thread,
/// and must not block or throw.
@FunctionalInterface
public interface RequestObserver {
  /// Records one response.
  ///
  /// @param status the status that was sent, even if the body wasn't completed
  /// @param nanos how long the request took to handle
  void onResponse(String method, int status, long sentBytes, long nanos);
}
