package dev.millrace.instructions;

import static dev.millrace.instructions.sort.LineEnds.HIGH_BITS;
import static dev.millrace.instructions.sort.LineEnds.LONGS;

/// Counts the line feeds and words in a sequence of bytes, as `wc` does with LC_ALL=C. Not
/// thread-safe.
///
/// A word begins at a visible byte (33 to 126) outside a word. It ends at white space (9 to 13,
/// 32). All other bytes, which are control characters and bytes above 126, neither begin nor end a
/// word. So `a`, 0x80, `b` is one word, and 0x80 alone is none.
///
/// An input may be divided among several tasks, so a sequence can begin inside a word. It is
/// counted as if white space came before it. [#edges] returns the flags that are needed to add up
/// the counts of consecutive sequences correctly.
final class WordScanner {
  /// An edge flag: the first visible or white-space byte is a visible one, so it continues any word
  /// left open by the previous sequence.
  static final int BEGINS_VISIBLE = 1;

  /// An edge flag: the sequence ends inside a word.
  static final int ENDS_IN_WORD = 2;

  /// An edge flag: the sequence contains a visible or white-space byte. Otherwise it has no effect
  /// on the word count.
  static final int AFFECTS_WORDS = 4;

  private static final long ONES = 0x0101010101010101L;
  private static final long LOW_BITS = 0x7f7f7f7f7f7f7f7fL;
  private static final long LINE_FEEDS = ONES * '\n';
  private static final long FROM_9 = ONES * (128 - 9);
  private static final long FROM_14 = ONES * (128 - 14);
  private static final long FROM_32 = ONES * (128 - 32);
  private static final long FROM_33 = ONES * (128 - 33);
  private static final long FROM_127 = ONES;

  private long lines;
  private long words;
  private long inWord; // 1 when a word is open, else 0
  private int startFlags; // BEGINS_VISIBLE and AFFECTS_WORDS, once they are known

  long lines() {
    return lines;
  }

  /// The number of words in the sequence. The first word also counts when it continues an earlier
  /// one.
  long words() {
    return words;
  }

  int edges() {
    return startFlags | (inWord != 0 ? ENDS_IN_WORD : 0);
  }

  void reset() {
    lines = 0;
    words = 0;
    inWord = 0;
    startFlags = 0;
  }

  /// Counts line feeds and words.
  void scan(byte[] bytes, int length) {
    if (startFlags == 0) {
      findStartFlags(bytes, length);
    }
    long lineCount = 0;
    long wordCount = 0;
    long carry = inWord;
    int i = 0;
    for (; i <= length - Long.BYTES; i += Long.BYTES) {
      long eight = (long) LONGS.get(bytes, i);
      long ascii = ~eight & HIGH_BITS;
      long low = eight & LOW_BITS;
      long from33 = low + FROM_33;
      // White space is 9 <= b < 14 or b == 32. A visible byte has 33 <= b < 127.
      long space = (((low + FROM_9) & ~(low + FROM_14)) | ((low + FROM_32) & ~from33)) & ascii;
      long visible = from33 & ~(low + FROM_127) & ascii;
      // A word begins at a visible byte if no word is open before it. "A word is open" moves from
      // byte to byte like a carry, so one addition computes it for all eight bytes. In
      // `a + visible`, the top bits of each byte add up as follows:
      //
      //   visible byte   1 + 1   generates a carry (opens a word)
      //   white space    0 + 0   stops a carry (ends the word)
      //   other byte     1 + 0   passes a carry on (changes nothing)
      //
      // The low seven bits of `a` are all set, so a carry into a byte travels up to its top bit.
      long passes = HIGH_BITS & ~space;
      long a = passes | LOW_BITS;
      // XORing a sum with its operands leaves the carries. The top bit of each byte of `before`
      // thus says whether a word is open just before that byte.
      long before = (a + visible + carry) ^ a ^ visible;
      wordCount += Long.bitCount(visible & ~before);
      // A word is open after the eighth byte if that byte is visible, or keeps an open word open.
      carry = (visible | (passes & before)) >>> 63;
      // Count the line feeds in the way that is explained at `scanLines`.
      lineCount += Long.bitCount(~(((eight ^ LINE_FEEDS) & LOW_BITS) + LOW_BITS) & ascii);
    }
    // Handle the last few bytes one at a time. `carry` is 1 while a word is open.
    for (; i < length; i++) {
      int b = bytes[i];
      if (b > ' ' && b < 127) {
        wordCount += 1 - carry;
        carry = 1;
      } else if (b == ' ' || (b >= '\t' && b <= '\r')) {
        carry = 0;
        lineCount += b == '\n' ? 1 : 0;
      }
    }
    lines += lineCount;
    words += wordCount;
    inWord = carry;
  }

  /// Counts line feeds only. XOR with `LINE_FEEDS` turns each line feed into zero. Adding 0x7f to a
  /// byte's low seven bits then sets its top bit unless they are all zero. Bytes above 127 are
  /// masked out, because 0x8a has the same low bits as a line feed.
  void scanLines(byte[] bytes, int length) {
    long count = 0;
    int i = 0;
    for (; i <= length - Long.BYTES; i += Long.BYTES) {
      long eight = (long) LONGS.get(bytes, i);
      count += Long.bitCount(~(((eight ^ LINE_FEEDS) & LOW_BITS) + LOW_BITS) & ~eight & HIGH_BITS);
    }
    for (; i < length; i++) {
      count += bytes[i] == '\n' ? 1 : 0;
    }
    lines += count;
  }

  private void findStartFlags(byte[] bytes, int length) {
    for (int i = 0; i < length; i++) {
      int b = bytes[i];
      if (b > ' ' && b < 127) {
        startFlags = AFFECTS_WORDS | BEGINS_VISIBLE;
        return;
      }
      if (b == ' ' || (b >= '\t' && b <= '\r')) {
        startFlags = AFFECTS_WORDS;
        return;
      }
    }
  }
}
