package dev.millrace.instructions.sort;

/// Encodes text as a sequence of 64-bit numbers (*words*), so that sorting can compare seven bytes
/// of text with one integer comparison. A word holds up to seven bytes of text, with the first in
/// the most significant position. Its lowest byte says how many of those bytes are text.
///
/// ```
/// "abc"        a b c 0 0 0 0 3
/// "abc\0"      a b c 0 0 0 0 4
/// "abcdefg"    a b c d e f g 7
/// "abcdefgh"   a b c d e f g 8    h 0 0 0 0 0 0 1
/// ```
///
/// The count distinguishes a text that ends from one that continues with NULs. A count of 8 means
/// that more text follows.
final class TextWords {
  /// The number of bytes of text in a word.
  static final int BYTES = 7;

  private static final int MORE_TEXT_FOLLOWS = 8;
  private static final long COUNT_MASK = 0xff;

  // Constants for `upperCase`. Every byte of `LineEnds.HIGH_BITS` is 0x80, and every byte of
  // `LineEnds.LOW_BITS` is 0x01, so multiplying by the latter repeats a value in all eight bytes.
  private static final long LOW_SEVEN_BITS = ~LineEnds.HIGH_BITS;
  private static final long FROM_A = LineEnds.LOW_BITS * (128 - 'a');
  private static final long AFTER_Z = LineEnds.LOW_BITS * (128 - 'z' - 1);
  private static final int TOP_TO_CASE = 2; // shifts a byte's top bit to the ASCII case bit

  private TextWords() {}

  static boolean isLast(long word) {
    return (word & COUNT_MASK) != MORE_TEXT_FOLLOWS;
  }

  /// Encodes the next word of a text that has at least eight more bytes.
  ///
  /// @param eight the next eight bytes, in little-endian order
  static long fullWord(long eight) {
    return (Long.reverseBytes(eight) & ~COUNT_MASK) | MORE_TEXT_FOLLOWS;
  }

  /// Encodes the last word of a text.
  ///
  /// @param count how many bytes of `eight` belong to the text, from 0 to 7
  static long lastWord(long eight, int count) {
    return (Long.reverseBytes(eight) & ~(-1L >>> (Byte.SIZE * count))) | count;
  }

  /// Encodes the word that starts at `from`, in a text that ends before `to`. It always reads eight
  /// bytes, so the array must have padding after its last text.
  ///
  /// @param fold whether lower case counts as upper case
  static long wordAt(byte[] bytes, int from, int to, boolean fold) {
    long eight = (long) LineEnds.LONGS.get(bytes, from);
    if (fold) {
      eight = upperCase(eight);
    }
    int left = to - from;
    return left > BYTES ? fullWord(eight) : lastWord(eight, left);
  }

  /// Converts eight bytes to upper case at once. For b < 128, the top bit of `b + (128 - n)` is set
  /// when b >= n. `letters` uses that test to set the top bit of each byte from `a` to `z`. Shifted
  /// down, that bit becomes 0x20, the difference between lower and upper case.
  private static long upperCase(long eight) {
    long low = eight & LOW_SEVEN_BITS;
    long letters = (low + FROM_A) & ~(low + AFTER_Z) & ~eight & LineEnds.HIGH_BITS;
    return eight - (letters >>> TOP_TO_CASE);
  }
}
