package dev.millrace.instructions.sort;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.instructions.sort.SortedPart.Sample;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes the state that a sorting task returns to the balancer (job scheduler). The state
/// describes each `SortedPart` (sequence of sorted lines) that the task wrote, with samples of its
/// keys. The next stage uses these to plan its merges without reading the lines.
///
/// A *prefix* is the start of a line's sort key, as 64-bit words. Numbers are big-endian and
/// unpadded, and their sizes in bytes are in parentheses:
///
/// ```
/// format (1)  then for each part:
///   group (4)  size (8)  longest line (4)  number of samples (4)
///   for each sample: offset (8)  prefix
///   prefix of the last line
/// prefix: number of words shared with the previous prefix (1)  number of other words (1)
///   whether it is the whole key (1)  the other words (8 each)
/// ```
///
/// A part's `group` identifies the merge that wrote it (see [SortedPart]).
///
/// Format 1 is for plain lines. Format 2 is for [CountedLines], in which repeated lines are stored
/// once with a count. In format 2, each size and offset is followed by 8 more bytes, which hold the
/// corresponding size or offset in the expanded text.
final class PartCodec {
  /// The largest size of a task's state.
  static final int MAX_BYTES = (int) ByteUnits.MIB;

  private static final byte PLAIN = 1;
  private static final byte COUNTED = 2;

  /// The fixed fields of a part in format 1: group, size, longest line and number of samples.
  private static final int PART_HEADER_BYTES = 20;

  private static final int PREFIX_HEADER_BYTES = 3;

  private PartCodec() {}

  /// Encodes the parts that a task wrote. While the state is too large, every second sample is
  /// dropped.
  ///
  /// @throws MillraceException BAD_INPUT if there are too many parts, which happens only when an
  ///   input can't be split into pieces
  static Bytes encode(List<SortedPart> parts) {
    boolean counted = !parts.stream().allMatch(SortedPart::isPlain);
    List<SortedPart> fitting = parts;
    while (size(fitting, counted) > MAX_BYTES) {
      List<SortedPart> fewer = fitting.stream().map(PartCodec::thinned).toList();
      if (fewer.equals(fitting)) {
        throw new MillraceException(
            ErrorCode.BAD_INPUT,
            "sort: an input that can't be cut into pieces is too large: it makes %s sorted runs: divide it, or end its lines with line feeds"
                .formatted(parts.size()));
      }
      fitting = fewer;
    }
    ByteBuffer buffer = ByteBuffer.allocate(size(fitting, counted));
    buffer.put(counted ? COUNTED : PLAIN);
    for (SortedPart part : fitting) {
      put(buffer, part, counted);
    }
    return Bytes.copyOf(buffer.array());
  }

  private static SortedPart thinned(SortedPart part) {
    List<Sample> fewer = new ArrayList<>();
    for (int i = 0; i < part.samples().size(); i += 2) {
      fewer.add(part.samples().get(i));
    }
    return part.withSamples(fewer);
  }

  private static int size(List<SortedPart> parts, boolean counted) {
    // Start with the format byte. Format 2 adds 8 bytes for each part and for each sample.
    long size = 1;
    for (SortedPart part : parts) {
      size += PART_HEADER_BYTES + (counted ? Long.BYTES * (1L + part.samples().size()) : 0);
      LinePrefix before = LinePrefix.NONE;
      for (Sample sample : part.samples()) {
        size += Long.BYTES + size(sample.prefix(), before);
        before = sample.prefix();
      }
      size += size(part.last(), before);
    }
    return (int) Math.min(size, Integer.MAX_VALUE);
  }

  private static int size(LinePrefix prefix, LinePrefix before) {
    return PREFIX_HEADER_BYTES + Long.BYTES * (prefix.length() - prefix.commonWordCount(before));
  }

  private static void put(ByteBuffer buffer, SortedPart part, boolean counted) {
    buffer.putInt(part.group()).putLong(part.sizeBytes());
    if (counted) {
      buffer.putLong(part.textBytes());
    }
    buffer.putInt(part.longestLineBytes()).putInt(part.samples().size());
    LinePrefix before = LinePrefix.NONE;
    for (Sample sample : part.samples()) {
      buffer.putLong(sample.offset());
      if (counted) {
        buffer.putLong(sample.textOffset());
      }
      put(buffer, sample.prefix(), before);
      before = sample.prefix();
    }
    put(buffer, part.last(), before);
  }

  private static void put(ByteBuffer buffer, LinePrefix prefix, LinePrefix before) {
    int shared = prefix.commonWordCount(before);
    buffer.put((byte) shared).put((byte) (prefix.length() - shared));
    buffer.put((byte) (prefix.isComplete() ? 1 : 0));
    for (int i = shared; i < prefix.length(); i++) {
      buffer.putLong(prefix.word(i));
    }
  }

  /// The parts that a task wrote, in order.
  static List<SortedPart> decode(Bytes state) {
    ByteBuffer buffer = ByteBuffer.wrap(state.toArray());
    byte format = buffer.get();
    Check.that(
        format == PLAIN || format == COUNTED, "the state of a sorted piece has format %d", format);
    List<SortedPart> parts = new ArrayList<>();
    while (buffer.hasRemaining()) {
      parts.add(part(buffer, format == COUNTED));
    }
    return parts;
  }

  private static SortedPart part(ByteBuffer buffer, boolean counted) {
    int group = buffer.getInt();
    long size = buffer.getLong();
    long textBytes = counted ? buffer.getLong() : size;
    int longest = buffer.getInt();
    int count = buffer.getInt();
    List<Sample> samples = new ArrayList<>(count);
    LinePrefix before = LinePrefix.NONE;
    for (int i = 0; i < count; i++) {
      long offset = buffer.getLong();
      long textOffset = counted ? buffer.getLong() : offset;
      // This sample's prefix is also the one that the next prefix shares its first words with.
      before = prefix(buffer, before);
      samples.add(new Sample(offset, before, textOffset));
    }
    return new SortedPart(group, size, longest, samples, prefix(buffer, before), textBytes);
  }

  private static LinePrefix prefix(ByteBuffer buffer, LinePrefix before) {
    int shared = buffer.get();
    long[] words = new long[shared + buffer.get()];
    boolean complete = buffer.get() != 0;
    for (int i = 0; i < words.length; i++) {
      words[i] = i < shared ? before.word(i) : buffer.getLong();
    }
    return new LinePrefix(words, complete);
  }
}
