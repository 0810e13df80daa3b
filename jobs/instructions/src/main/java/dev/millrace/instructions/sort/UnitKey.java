package dev.millrace.instructions.sort;

/// The sort key for `sort -h`: a number with a unit, such as `2K` or `1.5G`. It compares the sign
/// and the unit first, and then the number, whatever its size. So both `1023K` and `1025K` come
/// before `1M`. The unit of a zero is ignored.
///
/// Like every [SortKey], it is encoded as 64-bit *words*. The first word is the unit, which is
/// negated for a negative number. The words of the number follow.
///
/// @param number the key of the number before the unit
/// @param fold whether lower case counts as upper case. Then `m` is a unit; `k` always is
record UnitKey(LineEnds ends, KeyRange range, NumberKey number, boolean fold) implements SortKey {
  private static final String UNITS = "KMGTPEZY";

  /// Added to the unit's rank, so that the word for a negated unit is still positive.
  private static final int UNIT_BIAS = 16;

  private static final int RANK_SHIFT = 4;

  /// Low bits that never occur in the last word of a number, so that the unit word is not mistaken
  /// for a last word.
  private static final long NOT_LAST = 8;

  private long unitWord(byte[] bytes, int start) {
    return (long) (UNIT_BIAS + unit(bytes, start)) << RANK_SHIFT | NOT_LAST;
  }

  /// Returns the rank of the unit: 0 for none, 1 for K, 2 for M and so on. It is negated for a
  /// negative number.
  private int unit(byte[] bytes, int start) {
    int end = ends.next(bytes, start);
    int at = range.keyStart(bytes, start, end);
    int to = range.keyEnd(bytes, start, end);
    while (at < to && KeyRange.isBlank(bytes[at])) {
      at++;
    }
    boolean minus = at < to && bytes[at] == '-';
    boolean zero = true;
    boolean point = false;
    for (at += minus ? 1 : 0; at < to; at++) {
      byte b = bytes[at];
      if (b == '.' && !point) {
        point = true;
      } else if (b >= '0' && b <= '9') {
        zero &= b == '0';
      } else {
        break;
      }
    }
    if (zero || at >= to) {
      return 0;
    }
    char letter = (char) (bytes[at] & 0xff);
    boolean lower = letter >= 'a' && letter <= 'z' && (fold || letter == 'k');
    int unit = UNITS.indexOf(lower ? letter - ('a' - 'A') : letter) + 1;
    return minus ? -unit : unit;
  }

  @Override
  public long word(byte[] bytes, int start, int index) {
    return index == 0 ? unitWord(bytes, start) : number.word(bytes, start, index - 1);
  }

  @Override
  public boolean isLast(long word) {
    return number.isLast(word);
  }

  @Override
  public int words(byte[] bytes, int start, long[] target, int count) {
    target[count] = unitWord(bytes, start);
    return count + 1 == target.length
        ? target.length
        : number.words(bytes, start, target, count + 1);
  }

  @Override
  public int difference(byte[] bytes, int one, int other, int index) {
    if (index == 0 && unitWord(bytes, one) != unitWord(bytes, other)) {
      return 0;
    }
    int found = number.difference(bytes, one, other, Math.max(0, index - 1));
    return found < 0 ? found : found + 1;
  }
}
