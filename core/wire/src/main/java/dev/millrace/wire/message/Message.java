package dev.millrace.wire.message;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;

/// A control message between two nodes, or between a gateway and a ZeroMQ client.
///
/// @param body its length is limited by [#bodyBytes]
public record Message(Header header, Bytes body) {
  /// The maximum total size of a message's frames, except for a piece of a file ([#PIECE_BYTES]).
  /// Nodes send anything larger over HTTP.
  public static final int MESSAGE_BYTES = (int) (64 * ByteUnits.KIB);

  public static final int BODY_BYTES = MESSAGE_BYTES - Call.BYTES - Header.WORKER_REQUEST_BYTES;

  /// The maximum size of a piece of a file sent between a gateway and its client. No other body may
  /// be this large.
  public static final int PIECE_BYTES = (int) (256 * ByteUnits.KIB);

  /// An empty success response.
  public static final Message DONE = of(MessageType.DONE, Bytes.EMPTY);

  public Message {
    Check.that(body.length() <= bodyBytes(header.type()), "a body of %d bytes", body.length());
  }

  /// The longest body of a message of this type.
  static int bodyBytes(MessageType type) {
    return type == MessageType.FILE_RESPONSE ? PIECE_BYTES : BODY_BYTES;
  }

  /// Creates a message of a type that uses only the generic header.
  public static Message of(MessageType type, Bytes body) {
    return new Message(new Header.Plain(type), body);
  }

  public MessageType type() {
    return header.type();
  }
}
