package dev.millrace.client.remote;

import dev.millrace.base.ByteUnits;
import dev.millrace.client.api.TransferLine;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// Reads the progress lines (`TransferLine`) that a node sends while it directly reads or writes a
/// client's local file.
final class TransferLines {
  private static final int LINE_BYTES = (int) (64 * ByteUnits.KIB);

  private final InputStream source;

  TransferLines(InputStream source) {
    this.source = new BufferedInputStream(source);
  }

  TransferLine next() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int b = source.read(); b != '\n'; b = source.read()) {
      if (b < 0) {
        throw new EOFException("its response ended in the middle of a line");
      }
      if (line.size() == LINE_BYTES) {
        throw new IOException("a line of its response is longer than " + LINE_BYTES + " bytes");
      }
      line.write(b);
    }
    return TransferLine.parse(line.toByteArray());
  }

  /// Checks that the response ends here.
  void requireEnd() throws IOException {
    if (source.read() >= 0) {
      throw new IOException("its response goes on after its last line");
    }
  }
}
