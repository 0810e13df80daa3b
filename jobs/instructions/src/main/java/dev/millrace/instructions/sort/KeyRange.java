package dev.millrace.instructions.sort;

/// The part of a line that is a key, as `-k` defines it. Fields are separated by a byte, or by the
/// empty string between a non-blank and a blank. In the second case the blanks before a field
/// belong to the field. (POSIX, `sort`.)
///
/// For example, `-t, -k2.2,2.3` sets `lastBytes` to 3, and `firstField`, `firstByte` and
/// `lastField` to 1. In the line `x,abcd` it selects `bc`. Without `-t`, the same key selects `ab`
/// in `x abcd`, because the blank is the first byte of the second field.
///
/// @param separator the byte between fields; negative for blanks
/// @param firstField from 0
/// @param firstByte of that field, from 0
/// @param lastField from 0; [#LINE_END] when the key extends to the end of the line
/// @param lastBytes how many bytes of the last field belong to the key; 0 for all
/// @param skipFirstBlanks whether `firstByte` is counted after the field's leading blanks
/// @param skipLastBlanks whether `lastBytes` is counted after them
record KeyRange(
    int separator,
    int firstField,
    int firstByte,
    int lastField,
    int lastBytes,
    boolean skipFirstBlanks,
    boolean skipLastBlanks) {
  /// The value of `lastField` for a key that extends to the end of the line.
  static final int LINE_END = Integer.MAX_VALUE;

  /// The value of `separator` when fields are separated by blanks.
  static final int BLANKS = -1;

  /// Whether a byte is a blank. In lines that end with a NUL, a line feed is a blank, too.
  static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\n';
  }

  /// The start of the key in the line from `start` to `end`.
  int keyStart(byte[] bytes, int start, int end) {
    int at = start;
    for (int field = 0; field < firstField && at < end; field++) {
      at = fieldEnd(bytes, at, end);
      if (separator >= 0 && at < end) {
        at++;
      }
    }
    if (skipFirstBlanks) {
      at = afterBlanks(bytes, at, end);
    }
    return at + Math.min(firstByte, end - at);
  }

  /// The end of the key. If this is before its start, the key is empty.
  int keyEnd(byte[] bytes, int start, int end) {
    if (lastField == LINE_END) {
      return end;
    }
    int at = start;
    for (int field = 0; field < lastField && at < end; field++) {
      at = fieldEnd(bytes, at, end);
      if (separator >= 0 && at < end) {
        at++;
      }
    }
    if (lastBytes == 0) {
      return fieldEnd(bytes, at, end);
    }
    if (skipLastBlanks) {
      at = afterBlanks(bytes, at, end);
    }
    return at + Math.min(lastBytes, end - at);
  }

  private int fieldEnd(byte[] bytes, int from, int end) {
    int at = from;
    if (separator >= 0) {
      while (at < end && bytes[at] != (byte) separator) {
        at++;
      }
      return at;
    }
    at = afterBlanks(bytes, from, end);
    while (at < end && !isBlank(bytes[at])) {
      at++;
    }
    return at;
  }

  private static int afterBlanks(byte[] bytes, int from, int end) {
    int at = from;
    while (at < end && isBlank(bytes[at])) {
      at++;
    }
    return at;
  }
}
