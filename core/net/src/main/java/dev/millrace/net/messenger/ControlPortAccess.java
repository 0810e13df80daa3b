package dev.millrace.net.messenger;

import dev.millrace.wire.message.MessageType;

/// The access rules of a node's ZeroMQ control port. A peer is classified by the public key with
/// which it connects. Its kind determines how many such connections may be open, and which requests
/// it may send. Everything else is rejected.
enum ControlPortAccess {
  /// The key of a node in the cluster map.
  MEMBER(1024),
  /// A key that was issued to a program that is not a node. Only gateways know these keys.
  CLIENT(32),
  /// An unknown key while a join token is outstanding, or the key of a removed node.
  UNKNOWN_PEER(64),
  /// Any other key.
  UNWANTED(0);

  private final int maxConnections;

  ControlPortAccess(int maxConnections) {
    this.maxConnections = maxConnections;
  }

  /// Whether another connection is accepted. Each kind has its own connection limit.
  ///
  /// @param open the number of open connections of this kind
  boolean mayConnect(long open) {
    return open < maxConnections;
  }

  boolean maySubscribe() {
    return this == MEMBER;
  }

  boolean mayRequest(MessageType type) {
    return switch (this) {
      case MEMBER -> true;
      case CLIENT ->
          type == MessageType.ALIVE
              || type == MessageType.FILE_REQUEST
              || type == MessageType.WORKER_STATUS;
      case UNKNOWN_PEER -> type == MessageType.HELLO;
      case UNWANTED -> false;
    };
  }
}
