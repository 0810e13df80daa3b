package dev.millrace.instructions.sort;

/// The sort key for `sort -n`: the number at the start of the part of the line that is being
/// compared. The number consists of blanks, a minus sign, digits, a point and more digits, any of
/// which can be missing. Text without a number counts as 0. The comparison is exact for any number
/// of digits.
///
/// The number is encoded as unsigned 64-bit words that compare in numeric order. They contain:
///
/// 1. A 1 bit, as the sign.
/// 2. The count of digits before the point, in 7 bits. A count of 127 or more is written as 127,
///    followed by the real count in 24 bits.
/// 3. The digits, without zeros at the end. Each takes four bits, which hold its value plus 1.
/// 4. Zero bits, at least four, up to the end of a word.
///
/// For a negative number, all bits are then inverted. For example, in hexadecimal:
///
/// ```
/// 0        80 00000000000000
/// 0.05     80 16000000000000
/// 1500     84 26000000000000
/// -1500    7b d9ffffffffffff
/// ```
///
/// There is one difference from GNU `sort`. On processors where C's `char` is signed, GNU skips an
/// input byte 0x80 between digits, because it happens to use that value to mean "no thousands
/// separator". Here, that byte ends the number like any other non-digit. This doesn't affect UTF-8
/// text, in which 0x80 never follows a digit.
///
/// In all methods, `bytes` holds the lines, and `start` is the offset at which a line begins.
///
/// @param ends finds the end of a line
/// @param range the part of the line to compare, as given by `-k`
record NumberKey(LineEnds ends, KeyRange range) implements SortKey {
  private static final int DIGIT_BITS = 4;
  private static final int DIGIT_MASK = 15;
  private static final int WORD_DIGITS = 16;
  private static final int FIRST_WORD_DIGITS = 14;

  /// A number with at least this many digits before the point stores that count in 24 additional
  /// bits.
  private static final int LONG_COUNT_MARKER = 127;

  /// The number of digits that fit into the first word after such a long count.
  private static final int LARGE_FIRST_WORD_DIGITS = 8;

  /// The size of the long count.
  private static final int LARGE_BITS = 24;

  /// The sign bit, within the first byte of the encoding.
  private static final long POSITIVE = 0x80;

  /// The position of the digits in the line.
  ///
  /// @param first the offset of the first digit after any leading zeros, or of the point if the
  ///   integer part is zero
  /// @param integerDigits the number of digits before the point
  /// @param count the number of all digits, without zeros at the end; 0 for the number 0
  private record Digits(boolean negative, int first, int integerDigits, int count) {
    /// The value of a digit plus 1; 0 after the last one. `index` doesn't count the decimal point.
    int digit(byte[] bytes, int index) {
      if (index >= count) {
        return 0;
      }
      return bytes[first + index + (index < integerDigits ? 0 : 1)] - '0' + 1;
    }

    int firstWordDigits() {
      return integerDigits < LONG_COUNT_MARKER ? FIRST_WORD_DIGITS : LARGE_FIRST_WORD_DIGITS;
    }

    /// Returns the 64-bit word at `index` of the encoding. The first word starts with the sign bit
    /// and the count of integer digits, so it has room for only 14 digits, or 8 with a long count.
    /// Each later word holds 16 digits.
    long word(byte[] bytes, int index) {
      if (index == 0 && count == 0) {
        return POSITIVE << (FIRST_WORD_DIGITS * DIGIT_BITS);
      }
      // The word holds `digitLimit` digits, starting with the digit `from`. Only the first word has
      // the sign and the count in front of them.
      long word = 0;
      int from = 0;
      int digitLimit = firstWordDigits();
      if (index > 0) {
        from = digitLimit + (index - 1) * WORD_DIGITS;
        digitLimit = WORD_DIGITS;
      } else if (integerDigits < LONG_COUNT_MARKER) {
        word = POSITIVE | integerDigits;
      } else {
        word = (POSITIVE | LONG_COUNT_MARKER) << LARGE_BITS | integerDigits;
      }
      for (int i = from; i < from + digitLimit; i++) {
        word = word << DIGIT_BITS | digit(bytes, i);
      }
      return negative ? ~word : word;
    }
  }

  /// Locates the significant digits of a line's number. For `0012.500` these are `125`, with two
  /// integer digits. For `1500` they are `15`, with four.
  private Digits number(byte[] bytes, int start) {
    int end = ends.next(bytes, start);
    int at = range.keyStart(bytes, start, end);
    int to = range.keyEnd(bytes, start, end);
    while (at < to && KeyRange.isBlank(bytes[at])) {
      at++;
    }
    boolean minus = at < to && bytes[at] == '-';
    at += minus ? 1 : 0;
    while (at < to && bytes[at] == '0') {
      at++;
    }
    int first = at;
    at = afterDigits(bytes, at, to);
    int integerDigits = at - first;
    // `at` is now the end of the integer part. `last` becomes the end of the fraction without its
    // trailing zeros, or stays at `at` if there is no fraction or it is all zeros.
    int last = at;
    if (at < to && bytes[at] == '.') {
      last = afterDigits(bytes, at + 1, to);
      while (last > at + 1 && bytes[last - 1] == '0') {
        last--;
      }
      last = last == at + 1 ? at : last;
    }
    // If a non-zero fraction remains, count the digits without the point. Otherwise, drop the
    // integer's trailing zeros too.
    if (last > at) {
      return new Digits(minus, first, integerDigits, last - first - 1);
    }
    while (last > first && bytes[last - 1] == '0') {
      last--;
    }
    // `-0` has no digits left, and counts as 0 rather than as negative.
    return new Digits(minus && last > first, first, integerDigits, last - first);
  }

  private static int afterDigits(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to && bytes[at] >= '0' && bytes[at] <= '9') {
      at++;
    }
    return at;
  }

  @Override
  public long word(byte[] bytes, int start, int index) {
    return number(bytes, start).word(bytes, index);
  }

  /// Appends the line's words to `target`, which already holds `count` words, until the last word
  /// or until `target` is full. Returns the new count.
  @Override
  public int words(byte[] bytes, int start, long[] target, int count) {
    Digits number = number(bytes, start);
    for (int i = count; i < target.length; i++) {
      target[i] = number.word(bytes, i - count);
      if (isLast(target[i])) {
        return i + 1;
      }
    }
    return target.length;
  }

  /// The last word ends with four zero bits or, for a negative number, four one bits. No digit is
  /// encoded like that.
  @Override
  public boolean isLast(long word) {
    long lowest = word & DIGIT_MASK;
    return lowest == 0 || lowest == DIGIT_MASK;
  }

  /// Returns the index of the first word in which the numbers of two lines differ, or -1 if they
  /// are equal. `one` and `other` are the offsets at which the lines start. The words before
  /// `index` are known to be equal, but this implementation doesn't need that hint.
  @Override
  public int difference(byte[] bytes, int one, int other, int index) {
    Digits a = number(bytes, one);
    Digits b = number(bytes, other);
    if (a.word(bytes, 0) != b.word(bytes, 0)) {
      return 0;
    }
    int digitLimit = Math.max(a.count(), b.count());
    int digit = a.firstWordDigits();
    while (digit < digitLimit && a.digit(bytes, digit) == b.digit(bytes, digit)) {
      digit++;
    }
    return digit >= digitLimit ? -1 : 1 + (digit - a.firstWordDigits()) / WORD_DIGITS;
  }
}
