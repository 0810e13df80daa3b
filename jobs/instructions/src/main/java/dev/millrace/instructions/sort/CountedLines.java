package dev.millrace.instructions.sort;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Text;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Writes a run (a sorted sequence of lines) in which adjacent equal lines are stored once,
/// prefixed by a repeat count. The lines are a map command's output, and a line's *key* is its text
/// before the separator. Used by a single task.
///
/// ```
/// 1nnnnnnn 1nnnnnnn  text  line feed
/// ```
///
/// Each byte of the count holds seven bits and has its top bit set, so it can't look like a line
/// feed. Such a run can therefore be searched and merged like any other. The count is limited, so
/// consecutive counted lines may still have the same text.
final class CountedLines implements LineSink {
  static final int COUNT_BYTES = 2;

  /// The order of plain lines, which is that of `LC_ALL=C sort`.
  static final LineOrder TEXT_ORDER = order(0);

  /// The order of counted lines, which ignores their repeat counts.
  static final LineOrder ORDER = order(COUNT_BYTES);

  private static final int DIGIT_BITS = 7;
  private static final int HIGH_BIT = 1 << DIGIT_BITS;

  /// The size up to which repeats of a line are combined into one counted line. Every line has at
  /// least one byte, its line feed, so this limit also keeps the count within its 14 bits.
  private static final int MAX_REPEATED_BYTES = HIGH_BIT * HIGH_BIT - 1;

  private final RunWriter writer;
  private final SeparatorSurvey survey;

  /// The most recent line, preceded by space for its repeat count.
  private byte[] pendingLine = new byte[COUNT_BYTES];

  /// The length of the pending line in bytes, including its line feed but not its repeat count.
  private int length;

  /// How often the pending line has occurred in a row, or 0 if no line is pending.
  private int count;

  /// @param writer a writer that uses [#ORDER]
  /// @param survey receives every line, and counts those that lack the separator
  CountedLines(RunWriter writer, SeparatorSurvey survey) {
    this.survey = survey;
    this.writer = writer;
  }

  private static LineOrder order(int skippedBytes) {
    LineEnds ends = new LineEnds((byte) '\n');
    var key = new LineOrder.Directed(new LineKey(ends), /* descending= */ false);
    return new LineOrder(ends, List.of(key), LineOrder.Ties.SAME).afterPrefix(skippedBytes);
  }

  @Override
  public void line(byte[] bytes, int start, int end) throws IOException {
    // Start a new counted line if the pending one can't take another repeat, or has other text.
    if ((count + 1) * length > MAX_REPEATED_BYTES
        || !Arrays.equals(bytes, start, end, pendingLine, COUNT_BYTES, COUNT_BYTES + length)) {
      flush();
      length = end - start;
      if (pendingLine.length < COUNT_BYTES + length + LineEnds.SPARE_BYTES) {
        pendingLine = new byte[COUNT_BYTES + length + LineEnds.SPARE_BYTES];
      }
      System.arraycopy(bytes, start, pendingLine, COUNT_BYTES, length);
    }
    count++;
  }

  private void flush() throws IOException {
    if (count > 0) {
      pendingLine[0] = (byte) (HIGH_BIT | (count >> DIGIT_BITS));
      pendingLine[1] = (byte) (HIGH_BIT | count);
      writer.line(pendingLine, 0, COUNT_BYTES + length);
      survey.add(pendingLine, COUNT_BYTES, count);
      count = 0;
    }
  }

  /// Ends the run and returns its description, or empty if no line was written.
  Optional<SortedPart> finish() throws IOException {
    flush();
    return writer.finish(SortedPart.NO_GROUP, pendingLine, /* lastStart= */ 0);
  }

  /// Returns the repeat count of the counted line at `start`.
  static int count(byte[] bytes, int start) {
    return ((bytes[start] & (HIGH_BIT - 1)) << DIGIT_BITS) | (bytes[start + 1] & (HIGH_BIT - 1));
  }

  /// The size of the lines that a counted line stands for.
  static int textBytes(byte[] bytes, int start, int end) {
    return count(bytes, start) * (end - start - COUNT_BYTES);
  }

  /// Returns a boundary between two tasks' ranges that is at or before `line`, and does not
  /// separate lines with the same key.
  ///
  /// Suppose that the separator is a comma and the key is `a`. All lines that begin with `a,` are
  /// adjacent, so the boundary is normally the line's text before the separator.
  ///
  /// However, the line `a`, which has no separator, also has that key. A space sorts before a
  /// comma, so a line with another key can come between the lines with the key `a`:
  ///
  /// ```
  /// a
  /// a b,1
  /// a,1
  /// ```
  ///
  /// A boundary at `a b` would split the key `a`. So if lines without a separator may exist, the
  /// boundary also ends before the first byte that is lower than the separator. Here it is `a`.
  ///
  /// @param line the beginning of the line at which the ranges would otherwise be divided
  /// @param allSeparated whether every line is known to contain the separator
  static LinePrefix keyStart(LinePrefix line, byte separator, boolean allSeparated) {
    byte[] text = text(line);
    int end = 0;
    // The boundary ends at the separator, or at the first byte that is `stopAtOrBelow` or lower.
    // Zeros follow the text, so the loop always ends.
    int stopAtOrBelow = allSeparated ? 0 : separator;
    while (text[end] != separator && Byte.toUnsignedInt(text[end]) > stopAtOrBelow) {
      end++;
    }
    text[end] = '\n';
    return TEXT_ORDER.prefix(text, 0, SortedPart.MAX_WORDS);
  }

  /// The text of a prefix, for a message.
  static String printable(LinePrefix line) {
    return Text.printable(
        new String(text(line), UTF_8).replace("\0", ""), ReducerInput.SHOWN_CHARS);
  }

  /// The bytes of a prefix, followed by zeros.
  private static byte[] text(LinePrefix line) {
    ByteBuffer words =
        ByteBuffer.allocate(line.length() * TextWords.BYTES + 1 + LineEnds.SPARE_BYTES);
    for (int i = 0; i < line.length(); i++) {
      // A prefix is stored as 64-bit sort words with the sign bit flipped. Each holds seven bytes
      // of text, followed by a length byte that is cleared here.
      words.putLong(i * TextWords.BYTES, (line.word(i) ^ Long.MIN_VALUE) & ~0xffL);
    }
    return words.array();
  }
}
