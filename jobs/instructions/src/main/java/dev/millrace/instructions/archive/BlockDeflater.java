package dev.millrace.instructions.archive;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import dev.millrace.base.ByteUnits;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/// Deflates *segments* (contiguous ranges of input files) in such a way that the outputs of several
/// tasks for one file can be concatenated into a single RFC 1951 stream. Not thread-safe.
///
/// As in pigz, a file is deflated in blocks. Each block ends on a byte boundary and uses the
/// preceding bytes as its dictionary. A block belongs to the segment in which it begins, so the
/// archive does not depend on how the input was split.
final class BlockDeflater implements AutoCloseable {
  private static final int BLOCK_BYTES = (int) (512 * ByteUnits.KIB);
  private static final int WINDOW_BYTES = (int) (32 * ByteUnits.KIB);

  /// Smaller blocks are not probed for compressibility, because simply deflating them is faster.
  private static final int MIN_PROBED_BYTES = (int) (32 * ByteUnits.KIB);

  private final PieceInput input;
  private final OutputStream output;
  private final TaskContext context;
  private final Deflater compressing;
  private final Deflater storing = new Deflater(Deflater.NO_COMPRESSION, true);
  private final ZstdCompressCtx probe = new ZstdCompressCtx().setLevel(1);

  /// Holds the dictionary window followed by the current block.
  private final byte[] plain;

  private final byte[] packed = new byte[(int) Zstd.compressBound(BLOCK_BYTES)];

  BlockDeflater(int level, PieceInput input, OutputStream output, TaskContext context) {
    this.input = input;
    this.output = output;
    this.context = context;
    this.compressing = new Deflater(level, true);
    this.plain = context.buffer();
  }

  /// Deflates the blocks that begin in a segment, and returns their combined sizes and CRC. For
  /// example, a segment from 600 KiB to 1,100 KiB has one block, which begins at 1,024 KiB and may
  /// extend beyond the segment.
  Fragment deflate(Segment segment) throws IOException {
    context.check();
    Member member = Member.of(input, segment);
    long begin = Math.ceilDiv(segment.offset(), BLOCK_BYTES) * BLOCK_BYTES;
    long end = segment.offset() + segment.lengthBytes();
    if (begin > 0 && begin < end) {
      read(segment, begin - WINDOW_BYTES, 0, WINDOW_BYTES);
    }
    var crc = new CRC32();
    long deflatedBytes = 0;
    long at = begin;
    while (at < end) {
      int length = (int) Math.min(BLOCK_BYTES, member.sizeBytes() - at);
      read(segment, at, WINDOW_BYTES, length);
      crc.update(plain, WINDOW_BYTES, length);
      deflatedBytes += deflateBlock(length, at == 0, at + length == member.sizeBytes());
      // Keep the last 32 KiB as the next block's dictionary.
      System.arraycopy(plain, length, plain, 0, WINDOW_BYTES);
      at += length;
    }
    return new Fragment(
        member,
        ZipRecords.dosTime(member.modifiedSeconds()),
        segment.offset() == 0,
        (int) crc.getValue(),
        at - begin,
        deflatedBytes);
  }

  private long deflateBlock(int length, boolean first, boolean last) throws IOException {
    Deflater deflater = isWorthCompressing(length) ? compressing : storing;
    deflater.reset();
    if (!first) {
      deflater.setDictionary(plain, 0, WINDOW_BYTES);
    }
    deflater.setInput(plain, WINDOW_BYTES, length);
    if (last) {
      deflater.finish();
    }
    int n;
    do {
      n = deflater.deflate(packed, 0, packed.length, Deflater.SYNC_FLUSH);
      output.write(packed, 0, n);
    } while (last ? !deflater.finished() : n == packed.length);
    return deflater.getBytesWritten();
  }

  /// Estimates whether the block is worth compressing. Deflating photos and videos is as slow as
  /// deflating text and gains nothing, which a Zstandard probe detects in a fraction of the time.
  /// For most other data, probing the beginning of the block is enough.
  private boolean isWorthCompressing(int length) {
    return length < MIN_PROBED_BYTES
        || gainsOnePercent(MIN_PROBED_BYTES / 8)
        || gainsOnePercent(length);
  }

  private boolean gainsOnePercent(int length) {
    return probe.compressByteArray(packed, 0, packed.length, plain, WINDOW_BYTES, length)
        < length - length / 100;
  }

  /// Reads bytes of the input file into `plain`. The range may extend beyond the segment, but only
  /// the bytes within it count as the task's progress.
  private void read(Segment segment, long position, int offset, int length) {
    for (int done = 0; done < length; ) {
      long within = position + done - segment.offset();
      done +=
          within >= 0 && within < segment.lengthBytes()
              ? input.read(segment, within, plain, offset + done, length - done)
              : input.readInput(segment, position + done, plain, offset + done, length - done);
    }
  }

  @Override
  public void close() {
    compressing.end();
    storing.end();
    probe.close();
  }
}
