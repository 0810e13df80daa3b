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
import java.util.Optional;

/// Compresses one task's part of the input (a *piece*) to Zstandard frames (RFC 8878), with content
/// size and checksum, as `zstd` does.
///
/// At the fast levels, each frame is compressed in one library call. In streaming mode, the library
/// keeps its window in a ring buffer and uses a slower search for matches that wrap around, which
/// took 57% of the time at level 3. At the slow levels, a single call has no advantage, so
/// streaming is used: it allows longer frames, which compress better, and can be cancelled sooner.
record ZstdCall(int level) implements Call {
  private static final int MAX_FAST_LEVEL = 9;

  /// The minimum piece size, which is also how much `zstd -T` gives each thread. Smaller frames
  /// compress less and take more time.
  private static final long MIN_PIECE_BYTES = 8 * ByteUnits.MIB;

  @Override
  public Split split() {
    return new Split.Bytes(MIN_PIECE_BYTES);
  }

  @Override
  public Optional<String> libraryFingerprint() {
    return Optional.of(CompressorFingerprint.zstd(level));
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    FrameSink frames =
        level <= MAX_FAST_LEVEL
            ? context.cached(ZstdFrameAtOnce.class, ZstdFrameAtOnce::new)
            : context.cached(ZstdFrameByStream.class, ZstdFrameByStream::new);
    long frameBytes = frames.maxFrameBytes();
    long pieceLeft = input.sizeBytes();
    long frameLeft = Math.min(frameBytes, pieceLeft);
    frames.begin(level, frameLeft);
    byte[] buffer = context.buffer();
    for (Segment segment : input.segments()) {
      long position = 0;
      while (position < segment.lengthBytes()) {
        if (frameLeft == 0) {
          frames.end(output, context);
          frameLeft = Math.min(frameBytes, pieceLeft);
          frames.begin(level, frameLeft);
        }
        int maxBytes = (int) Math.min(buffer.length, frameLeft);
        int n = input.read(segment, position, buffer, 0, maxBytes);
        frames.add(buffer, n, output, context);
        position += n;
        frameLeft -= n;
        pieceLeft -= n;
      }
    }
    frames.end(output, context);
    return Bytes.EMPTY;
  }

  /// Compresses one frame after another.
  interface FrameSink extends AutoCloseable {
    /// The maximum uncompressed size of a frame.
    long maxFrameBytes();

    /// Begins a frame with exactly `sizeBytes` of content.
    void begin(int level, long sizeBytes);

    void add(byte[] bytes, int length, OutputStream output, TaskContext task) throws IOException;

    void end(OutputStream output, TaskContext task) throws IOException;

    @Override
    void close();
  }
}
