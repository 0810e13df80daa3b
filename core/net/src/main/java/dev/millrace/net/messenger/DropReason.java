package dev.millrace.net.messenger;

/// The reasons for discarding a message. Drops are counted per reason.
public enum DropReason {
  /// ZeroMQ attached no authenticated key to the message.
  UNPROVEN,
  /// The frames can't be decoded as a message.
  UNREADABLE,
  /// The sender named in the message isn't the node that owns the connection's key.
  FORGED,
  /// The sender is not a member, and may not send such a message.
  NO_MEMBER,
  /// The message arrived on a connection that a newer one has replaced.
  STALE,
  /// The message's sequence number was seen before.
  REPEATED,
  /// A client sent a response to an unknown request, or to one that it had already responded to.
  UNASKED,
  /// The sender exceeded its credit (the limit on outstanding requests), and its connection is
  /// closed.
  PAST_CREDIT,
  /// The message exceeds the connection's limit on unprocessed bytes, and the connection is closed.
  TOO_MUCH,
  /// A connection that hadn't sent a message yet was evicted to make room for a newer one.
  CROWDED_OUT
}
