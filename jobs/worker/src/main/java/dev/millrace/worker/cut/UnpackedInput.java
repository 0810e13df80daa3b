package dev.millrace.worker.cut;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.InputKind;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.program.Unpacker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Presents a task's input files in decompressed form, for `--unpack`. Nothing is stored, so
/// seeking backwards decompresses the input again from its beginning. An uncompressed input is
/// passed through unchanged. Not thread-safe.
///
/// A task's input consists of *segments*, one for each input file. Compressed files are never split
/// between tasks, so such a segment is always the whole file.
final class UnpackedInput implements PieceInput {
  /// The length that is reported for a compressed input whose decompressed size isn't known yet. It
  /// is longer than any input, so a program reads on until [#read] returns 0 at the real end.
  private static final long UNKNOWN_BYTES = 1L << 50;

  /// The maximum number of times that one input may be decompressed.
  private static final int MAX_PASSES = 16;

  /// A compressed input.
  private static final class Packed {
    private final Segment stored;

    /// The decompressed size, once the input has been read to its end.
    private long sizeBytes = UNKNOWN_BYTES;

    /// How many times decompression has been started from the beginning.
    private int passes;

    Packed(Segment stored) {
      this.stored = stored;
    }
  }

  private final PieceInput input;
  private final Unpacker unpacker;
  private final TaskContext context;

  /// The compressed inputs, by their index in the job.
  private final Map<Integer, Packed> packed = new LinkedHashMap<>();

  /// The segments as the program sees them, with decompressed lengths.
  private final List<Segment> segments = new ArrayList<>();

  private final byte[] scratch = new byte[Limits.FRAME_BYTES];

  /// Decompresses the input that is currently open. The initial value is only a placeholder.
  private Unpacker.Reader reader = (_, _, _) -> 0;

  /// The index in the job of the input that `reader` decompresses, or -1 before the first read.
  private int openInputIndex = -1;

  /// The position of `reader` in the decompressed bytes.
  private long position;

  /// Detects which inputs are compressed.
  ///
  /// @param measure whether to report true decompressed lengths, which costs an extra pass over
  ///   each compressed input
  /// @throws MillraceException BAD_INPUT for an input that is compressed in an unsupported format
  UnpackedInput(PieceInput input, Unpacker unpacker, boolean measure, TaskContext context) {
    this.input = input;
    this.unpacker = unpacker;
    this.context = context;
    // Tell the progress estimate that measuring reads the input a second time.
    input.willRead((measure ? 2 : 1) * input.sizeBytes());
    for (Segment stored : input.segments()) {
      Optional<InputKind> kind = KindDetector.compression(new InputBytes(input, stored, scratch));
      if (kind.isEmpty()) {
        segments.add(stored);
      } else if (kind.get() == InputKind.COMPRESSED) {
        Packed compressed = new Packed(stored);
        packed.put(stored.input(), compressed);
        segments.add(
            new Segment(
                stored.input(),
                stored.label(),
                /* offset= */ 0,
                measure ? measure(compressed) : UNKNOWN_BYTES));
      } else {
        throw bad(
            stored,
            "it is compressed, but not with gzip or zstd: omit --unpack and decompress it in the command, as in --exec 'xz -dc | …'");
      }
    }
  }

  /// The decompressed size of each compressed input, by its position in the job.
  Map<Integer, Long> sizesBytes() {
    Map<Integer, Long> sizes = new LinkedHashMap<>();
    packed.forEach((number, compressed) -> sizes.put(number, measure(compressed)));
    return sizes;
  }

  /// Returns an input's decompressed size. If it isn't known yet, this reads the input to its end,
  /// where [#next] records the size.
  private long measure(Packed compressed) {
    if (compressed.sizeBytes == UNKNOWN_BYTES) {
      seek(compressed, UNKNOWN_BYTES);
    }
    return compressed.sizeBytes;
  }

  @Override
  public List<Segment> segments() {
    return Collections.unmodifiableList(segments);
  }

  @Override
  public int read(Segment segment, long at, byte[] target, int offset, int length) {
    // In `read`, `at` counts from the start of the segment, and in `readInput` from the start of
    // the file. For a compressed input, the two are the same.
    return packed.containsKey(segment.input())
        ? readInput(segment, at, target, offset, length)
        : input.read(segment, at, target, offset, length);
  }

  @Override
  public int readInput(Segment segment, long at, byte[] target, int offset, int length) {
    Packed compressed = packed.get(segment.input());
    if (compressed == null) {
      return input.readInput(segment, at, target, offset, length);
    }
    if (length == 0 || at >= compressed.sizeBytes) {
      return 0;
    }
    seek(compressed, at);
    return next(compressed, target, offset, length);
  }

  /// Moves to a position in the decompressed input, or to its end if that comes first.
  private void seek(Packed compressed, long to) {
    if (openInputIndex != compressed.stored.input() || to < position) {
      if (++compressed.passes > MAX_PASSES) {
        throw bad(
            compressed.stored,
            "the program needs random access, which --unpack doesn't support: decompress it with 'run decompress' first");
      }
      reader = unpacker.open(input, compressed.stored, context);
      openInputIndex = compressed.stored.input();
      position = 0;
    }
    while (position < Math.min(to, compressed.sizeBytes)) {
      next(compressed, scratch, 0, (int) Math.min(scratch.length, to - position));
    }
  }

  /// Reads the next decompressed bytes. At the end, it returns 0 and records the input's size.
  private int next(Packed compressed, byte[] target, int offset, int length) {
    int n = reader.read(target, offset, length);
    position += n;
    if (n == 0) {
      compressed.sizeBytes = position;
    }
    return n;
  }

  private static MillraceException bad(Segment segment, String whyAndRemedy) {
    String name = segment.label().isEmpty() ? "standard input" : segment.label();
    return new MillraceException(
        ErrorCode.BAD_INPUT, "--unpack '" + Text.printable(name) + "': " + whyAndRemedy);
  }
}
