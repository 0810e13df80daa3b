package dev.millrace.instructions.sort;

/// The sort key that compares the whole line as text. Like every `SortKey`, it encodes the text as
/// a sequence of 64-bit words. It detects the end of the line as it reads each word, instead of
/// searching for it first.
///
/// @param skippedBytes the number of bytes at the start of each line that are not compared
record LineKey(LineEnds ends, int skippedBytes) implements SortKey {
  LineKey(LineEnds ends) {
    this(ends, 0);
  }

  @Override
  public long word(byte[] bytes, int start, int index) {
    long eight = (long) LineEnds.LONGS.get(bytes, start + skippedBytes + index * TextWords.BYTES);
    long marks = ends.terminatorMask(eight);
    return marks == 0
        ? TextWords.fullWord(eight)
        : TextWords.lastWord(eight, Long.numberOfTrailingZeros(marks) >>> 3);
  }

  @Override
  public boolean isLast(long word) {
    return TextWords.isLast(word);
  }

  @Override
  public int words(byte[] bytes, int start, long[] target, int count) {
    for (int i = count; i < target.length; i++) {
      target[i] = word(bytes, start, i - count);
      if (TextWords.isLast(target[i])) {
        return i + 1;
      }
    }
    return target.length;
  }

  @Override
  public int difference(byte[] bytes, int one, int other, int index) {
    for (int i = index; ; i++) {
      long word = word(bytes, one, i);
      if (word != word(bytes, other, i)) {
        return i;
      }
      if (TextWords.isLast(word)) {
        return -1;
      }
    }
  }
}
