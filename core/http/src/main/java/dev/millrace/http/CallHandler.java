package dev.millrace.http;

/// Handles the calls on a connection that has been upgraded from HTTP to a minimal RPC protocol. An
/// exception is sent as an error response.
///
/// A call is the line `NAME LENGTH`, followed by that many bytes. Its response is the line `STATUS
/// LENGTH`, with an HTTP status, followed by that many bytes. The next call is sent only after the
/// response.
public interface CallHandler {
  /// The name of this protocol in the header `Upgrade`.
  String PROTOCOL = "millrace-calls/1";

  /// Throws unless the call is allowed. It runs before any memory is allocated for the call's body.
  void admit(String name);

  byte[] answer(String name, byte[] request);
}
