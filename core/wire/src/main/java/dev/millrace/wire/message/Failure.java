package dev.millrace.wire.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The body of an [MessageType#ERROR]: the number of an [ErrorCode] in four bytes, then the reason
/// in UTF-8.
public final class Failure {
  private static final int REASON_CHARS = 4096;

  private Failure() {}

  public static Message message(MillraceException failure) {
    String reason = String.valueOf(failure.getMessage());
    byte[] text = reason.substring(0, Math.min(reason.length(), REASON_CHARS)).getBytes(UTF_8);
    ByteBuffer body =
        ByteBuffer.allocate(Integer.BYTES + text.length).order(ByteOrder.LITTLE_ENDIAN);
    body.putInt(failure.code().number()).put(text);
    return Message.of(MessageType.ERROR, Bytes.copyOf(body.array()));
  }

  /// Decodes an [MessageType#ERROR] message. A damaged body is reported as [ErrorCode#BUG].
  public static MillraceException read(Message error) {
    return read(error.body().toArray());
  }

  /// Decodes an error from its body alone, which is the form that the data port also uses.
  public static MillraceException read(byte[] bytes) {
    ByteBuffer body = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (body.remaining() < Integer.BYTES) {
      return new MillraceException(ErrorCode.BUG, "answer: an error without a reason");
    }
    ErrorCode code = ErrorCode.ofNumber(body.getInt());
    return new MillraceException(code, UTF_8.decode(body).toString());
  }
}
