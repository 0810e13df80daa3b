package dev.millrace.http.client;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The byte stream underneath an [HttpConnection]. One thread at a time may read, and one may
/// write. Any thread may call [#close].
interface Transport {
  /// Waits for bytes.
  ///
  /// @return how many were read; -1 when the other end has closed the connection
  int read(byte[] target, int offset, int length) throws IOException;

  /// Reads bytes that have already arrived, without waiting. It returns 0 if there are none.
  ///
  /// @return how many were read; -1 when the other end has closed the connection
  int readArrived(byte[] target) throws IOException;

  /// Sends all bytes of all parts.
  void write(ByteBuffer... parts) throws IOException;

  /// Closes the connection immediately. Bytes in transit are lost, and blocked reads and writes
  /// fail.
  void close();
}
