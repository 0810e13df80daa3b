package dev.millrace.zeromq;

import dev.millrace.base.BlockInput;
import dev.millrace.base.Bytes;
import dev.millrace.wire.message.Header;
import dev.millrace.wire.message.Message;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A stream that receives a file from a ZeroMQ client in pieces of `Message.PIECE_BYTES`, by
/// sending a `file_request` for each piece. It yields exactly the announced length, or fails. Not
/// thread-safe.
final class PieceReceiver extends BlockInput {
  private final FlowControlWindow window;
  private final Header.FileResponse file;
  private long unaskedBytes;
  private long missingBytes;
  private ByteBuffer piece = ByteBuffer.allocate(0);

  /// @param file the header that each piece must have
  PieceReceiver(FlowControlWindow window, Header.FileResponse file) {
    this.window = window;
    this.file = file;
    this.unaskedBytes = file.fileBytes();
    this.missingBytes = file.fileBytes();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (!piece.hasRemaining()) {
      if (missingBytes == 0) {
        return -1;
      }
      piece = ByteBuffer.wrap(next().toArray());
    }
    int count = Math.min(length, piece.remaining());
    piece.get(target, offset, count);
    return count;
  }

  private Bytes next() throws IOException {
    while (unaskedBytes > 0 && !window.isFull()) {
      window.send(new Message(new Header.FileRequest(file.file()), Bytes.EMPTY));
      unaskedBytes -= Message.PIECE_BYTES;
    }
    Bytes next = window.take(file);
    long dueBytes = Math.min(missingBytes, Message.PIECE_BYTES);
    if (next.length() != dueBytes) {
      throw new IOException("a piece has " + next.length() + " bytes, not " + dueBytes);
    }
    missingBytes -= dueBytes;
    return next;
  }
}
