package dev.millrace.instructions.sort;

/// A text sort key that ignores some characters. It compares only letters, digits and blanks (`sort
/// -d`), or only printable characters (`-i`).
///
/// Like every [SortKey], it encodes the compared text of a line as a sequence of 64-bit *words*,
/// each holding up to seven characters. Lines are ordered by the first word in which they differ. A
/// line is identified by the offset in `bytes` at which it starts.
///
/// @param ends finds the end of a line
/// @param range the part of the line that is the key
/// @param dictionary true for `-d`, false for `-i`
/// @param ignoreCase whether lower case counts as upper case
record FilteredTextKey(LineEnds ends, KeyRange range, boolean dictionary, boolean ignoreCase)
    implements SortKey {
  private boolean isCompared(byte b) {
    if (!dictionary) {
      return b >= ' ' && b <= '~';
    }
    return (b >= 'a' && b <= 'z')
        || (b >= 'A' && b <= 'Z')
        || (b >= '0' && b <= '9')
        || KeyRange.isBlank(b);
  }

  /// Encodes the compared characters of one line as successive 64-bit words (see `SortKey`).
  private final class Words {
    private final byte[] bytes;
    private final int to;
    private int at;

    Words(byte[] bytes, int start) {
      this.bytes = bytes;
      int end = ends.next(bytes, start);
      this.at = range.keyStart(bytes, start, end);
      this.to = range.keyEnd(bytes, start, end);
      skipIgnored();
    }

    private void skipIgnored() {
      while (at < to && !isCompared(bytes[at])) {
        at++;
      }
    }

    long next() {
      long packed = 0;
      int count = 0;
      while (count < TextWords.BYTES && at < to) {
        byte b = bytes[at++];
        int letter = ignoreCase && b >= 'a' && b <= 'z' ? b - ('a' - 'A') : b;
        packed |= (long) letter << (Byte.SIZE * count++);
        skipIgnored();
      }
      return at < to ? TextWords.fullWord(packed) : TextWords.lastWord(packed, count);
    }
  }

  @Override
  public long word(byte[] bytes, int start, int index) {
    Words words = new Words(bytes, start);
    for (int i = 0; i < index; i++) {
      words.next();
    }
    return words.next();
  }

  @Override
  public boolean isLast(long word) {
    return TextWords.isLast(word);
  }

  @Override
  public int words(byte[] bytes, int start, long[] target, int count) {
    Words words = new Words(bytes, start);
    for (int i = count; i < target.length; i++) {
      target[i] = words.next();
      if (TextWords.isLast(target[i])) {
        return i + 1;
      }
    }
    return target.length;
  }

  /// Returns the index of the first word in which two lines differ, or -1 if their keys are equal.
  /// The words before `index` are known to agree, but are computed anyway, because the ignored
  /// characters make it impossible to jump to a word.
  @Override
  public int difference(byte[] bytes, int one, int other, int index) {
    Words first = new Words(bytes, one);
    Words second = new Words(bytes, other);
    for (int i = 0; ; i++) {
      long word = first.next();
      if (word != second.next()) {
        return i;
      }
      if (TextWords.isLast(word)) {
        return -1;
      }
    }
  }
}
