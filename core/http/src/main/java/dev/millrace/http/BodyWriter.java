package dev.millrace.http;

import java.io.IOException;
import java.io.OutputStream;

/// Streams a response body as it is produced.
@FunctionalInterface
public interface BodyWriter {
  void writeTo(OutputStream body) throws IOException;
}
