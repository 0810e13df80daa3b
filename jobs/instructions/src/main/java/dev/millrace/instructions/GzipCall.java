package dev.millrace.instructions;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/// Compresses each task's part of the input to one gzip member (RFC 1952). The member has no file
/// name or timestamp, so the same input always gives the same bytes.
record GzipCall(int level) implements Call {
  /// The magic number, method 8 (deflate), no flags or timestamp, and operating system "unknown".
  private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 255};

  private static final int TRAILER_BYTES = 8;
  private static final int STEP_BYTES = (int) (128 * ByteUnits.KIB);

  @Override
  public Split split() {
    return new Split.Bytes(ByteUnits.MIB);
  }

  @Override
  public Optional<String> libraryFingerprint() {
    return Optional.of(CompressorFingerprint.gzip(level));
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    byte[] buffer = context.buffer();
    byte[] compressed = new byte[STEP_BYTES];
    CRC32 crc = new CRC32();
    // The Windows tests run on Java 24, where a Deflater isn't AutoCloseable.
    Deflater deflater = new Deflater(level, /* nowrap= */ true);
    try {
      output.write(HEADER);
      for (Segment segment : input.segments()) {
        long position = 0;
        while (position < segment.lengthBytes()) {
          int n = input.read(segment, position, buffer, 0, buffer.length);
          crc.update(buffer, 0, n);
          deflater.setInput(buffer, 0, n);
          while (!deflater.needsInput()) {
            output.write(compressed, 0, deflater.deflate(compressed));
            context.check();
          }
          position += n;
        }
      }
      deflater.finish();
      while (!deflater.finished()) {
        output.write(compressed, 0, deflater.deflate(compressed));
      }
    } finally {
      deflater.end();
    }
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    trailer.putInt((int) crc.getValue()).putInt((int) input.sizeBytes());
    output.write(trailer.array());
    return Bytes.EMPTY;
  }
}
