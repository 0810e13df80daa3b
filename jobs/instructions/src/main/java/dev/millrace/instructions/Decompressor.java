package dev.millrace.instructions;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.program.Unpacker;
import java.util.zip.Inflater;

/// Decompresses one input, which may contain any mixture of zstd frames, gzip members and skippable
/// frames. Not thread-safe.
final class Decompressor implements Unpacker.Reader {
  private static final long ZSTD_MAGIC = 0xFD2FB528L;
  private static final long SKIPPABLE_MAGIC = 0x184D2A50L;
  private static final long SKIPPABLE_MASK = 0xFFFFFFF0L;

  /// The magic number of zstd 0.1. Versions 0.1 to 0.7 used frame formats that are now obsolete.
  /// The magic numbers of 0.2 to 0.7 run from `ZSTD_02_MAGIC` up to just below `ZSTD_MAGIC`.
  private static final long ZSTD_01_MAGIC = 0x1EB52FFDL;

  private static final long ZSTD_02_MAGIC = 0xFD2FB522L;
  private static final int GZIP_MAGIC = 0x8b1f;
  private static final Unpacker.Reader NOTHING = (_, _, _) -> 0;

  /// The buffer and inflater, which are reused by successive tasks on a worker.
  private static final class Tools implements AutoCloseable {
    private final byte[] buffer = new byte[(int) ByteUnits.MIB];
    private final Inflater inflater = new Inflater(true);

    @Override
    public void close() {
      inflater.end();
    }
  }

  private final CompressedSource source;
  private final TaskContext context;
  private final Inflater inflater;

  /// The current frame or member.
  private Unpacker.Reader part = NOTHING;

  private boolean hasReadPart;

  Decompressor(PieceInput input, Segment segment, TaskContext context) {
    Tools tools = context.cached(Tools.class, Tools::new);
    this.source = new CompressedSource(input, segment, tools.buffer);
    this.context = context;
    this.inflater = tools.inflater;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    while (true) {
      context.check();
      int n = part.read(target, offset, length);
      // If `n` is 0, the current part is finished. That is the end of the data only if no input is
      // left (`require` returns how many of the requested bytes are available). An input without
      // any part goes on to `nextPart`, which rejects it as empty.
      if (n > 0 || (hasReadPart && source.require(1) == 0)) {
        return n;
      }
      part = nextPart();
      hasReadPart = true;
    }
  }

  private Unpacker.Reader nextPart() {
    int availableBytes = source.require(Integer.BYTES);
    long magic = availableBytes < Integer.BYTES ? -1 : source.peek32();
    if (magic == ZSTD_MAGIC) {
      return context.cached(ZstdFrames.class, ZstdFrames::new).open(source);
    } else if ((magic & SKIPPABLE_MASK) == SKIPPABLE_MAGIC) {
      source.skip(Integer.BYTES, "skippable frame");
      source.skip(source.read32("skippable frame"), "skippable frame");
      return NOTHING;
    } else if (magic == ZSTD_01_MAGIC || (magic >= ZSTD_02_MAGIC && magic < ZSTD_MAGIC)) {
      throw source.badInput(
          "it was made by zstd 0.1 to 0.7, which had other formats",
          "run --exec 'zstd -dc' --split whole with a zstd that still reads it, and compress it again");
    } else if (availableBytes >= 2 && source.peek16() == GZIP_MAGIC) {
      return new GzipMember(source, inflater);
    }
    throw unknownFormatError(availableBytes == 0);
  }

  private MillraceException unknownFormatError(boolean empty) {
    if (hasReadPart) {
      return source.badInput(
          "what follows the compressed data, from byte %s on, is neither zstd nor gzip"
              .formatted(source.position()),
          "if these bytes do not belong to it, remove them with 'head -c %s'; otherwise store the file again"
              .formatted(source.position()));
    }
    return source.badInput(
        empty
            ? "it is empty"
            : "it is neither zstd nor gzip data (it begins with " + source.peekHex() + ")",
        "use a file that zstd or gzip made");
  }
}
