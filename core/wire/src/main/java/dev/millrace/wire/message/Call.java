package dev.millrace.wire.message;

/// The second frame of a message, which identifies its session and matches responses to requests.
///
/// ```
///  0            8                16             20        22      24        32         40
/// ┌────────────┬────────────────┬──────────────┬─────────┬───────┬─────────┬──────────┐
/// │ request_id │ correlation_id │ remaining_ms │ version │ flags │ session │ sequence │
/// └────────────┴────────────────┴──────────────┴─────────┴───────┴─────────┴──────────┘
/// ```
///
/// `version` is the protocol version, 1. `flags` is written as zero and ignored when read.
///
/// @param requestId identifies a request among its sender's requests in this session; 0 in a
///   response
/// @param correlationId in a response, the id of its request; 0 in a request
/// @param remainingMillis how much longer the sender will wait for the response, at most 2³¹ − 1
/// @param session identifies a connection. The connecting node chooses it, higher than for any of
///   its earlier connections
/// @param sequence counts the messages that this end has sent in the session, starting at 1
public record Call(
    long requestId, long correlationId, int remainingMillis, long session, long sequence) {
  /// Length of the frame.
  public static final int BYTES = 40;

  /// The version of the protocol that this program speaks.
  public static final int VERSION = 1;

  public boolean isResponse() {
    return correlationId != 0;
  }
}
