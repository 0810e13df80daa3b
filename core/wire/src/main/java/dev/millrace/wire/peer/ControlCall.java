package dev.millrace.wire.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.base.MillraceException;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.message.MessageType;
import java.nio.ByteBuffer;

/// A procedure call, encoded as the body of a [MessageType#CALL]: one byte for the length of the
/// path, the path in ASCII, and then the request. The response is the body of a [MessageType#DONE].
///
/// @param path as in [Procedure#path]
public record ControlCall(String path, Bytes request) {
  public Message message() {
    ByteBuffer body = ByteBuffer.allocate(1 + path.length() + request.length());
    body.put((byte) path.length()).put(path.getBytes(US_ASCII)).put(request.toArray());
    return Message.of(MessageType.CALL, Bytes.copyOf(body.array()));
  }

  /// Reads what [#message] wrote.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when the body ends within the path
  public static ControlCall read(Message message) {
    byte[] body = message.body().toArray();
    int start = body.length == 0 ? 1 : 1 + Byte.toUnsignedInt(body[0]);
    if (start > body.length) {
      throw MillraceException.invalid(
          "call: it is truncated in the middle of its path: see docs/design/protocol.md");
    }
    return new ControlCall(
        new String(body, 1, start - 1, US_ASCII), Bytes.copyOf(body, start, body.length - start));
  }
}
