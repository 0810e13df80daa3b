package dev.millrace.wire.message;

import org.jspecify.annotations.Nullable;

/// The type of a message, whose number is the message's first byte. A number is never reused for
/// another type.
public enum MessageType {
  /// The response to a failed request. Its body is a [Failure].
  ERROR(1, Header.GENERIC_BYTES),
  /// The response to a successful request that has no dedicated response type.
  DONE(2, Header.GENERIC_BYTES),
  /// Checks whether the other end of a connection is alive. The response is also `ALIVE`.
  ALIVE(3, Header.GENERIC_BYTES),

  /// A process asks to join, or a member asks for a session. This starts the handshake: the master
  /// responds with `WELCOME`, the node sends `READY`, and the master confirms with `OPEN`.
  HELLO(8, Header.GENERIC_BYTES),
  WELCOME(9, Header.GENERIC_BYTES),
  READY(10, Header.GENERIC_BYTES),
  OPEN(11, Header.GENERIC_BYTES),
  /// A master passes the [#HELLO] of a joining node on to the leader.
  INTRODUCE(12, Header.GENERIC_BYTES),
  /// The leader announces the version of its cluster map, and requests a node's status.
  PROBE(13, Header.GENERIC_BYTES),
  /// Asks for the parts of the cluster map that the sender lacks.
  MAP(14, Header.GENERIC_BYTES),

  /// Calls a procedure. The response is a [#DONE] whose body is the result.
  CALL(16, Header.GENERIC_BYTES),

  /// Gives a worker a task.
  WORKER_REQUEST(32, Header.WORKER_REQUEST_BYTES),
  /// A worker reports the state of its tasks.
  WORKER_STATUS(33, Header.WORKER_STATUS_BYTES),
  /// Asks for a file's content.
  FILE_REQUEST(34, Header.FILE_REQUEST_BYTES),
  /// Carries a piece of the requested file.
  FILE_RESPONSE(35, Header.FILE_RESPONSE_BYTES);

  private final int number;
  private final int headerBytes;

  MessageType(int number, int headerBytes) {
    this.number = number;
    this.headerBytes = headerBytes;
  }

  /// The number of the type, from 1 to 255.
  public int number() {
    return number;
  }

  /// Length of the struct that such a message begins with.
  public int headerBytes() {
    return headerBytes;
  }

  static @Nullable MessageType ofNumber(int number) {
    for (MessageType type : values()) {
      if (type.number == number) {
        return type;
      }
    }
    return null;
  }
}
