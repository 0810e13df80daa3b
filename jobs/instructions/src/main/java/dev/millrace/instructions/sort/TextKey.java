package dev.millrace.instructions.sort;

/// The sort key that compares a range of the line as text. [TextWords] packs the text into 64-bit
/// numbers, called *words*, so that comparing two lines' words in order compares their text.
///
/// In all methods, `bytes` holds many lines, and a line is identified by the offset at which it
/// starts (`start`, `one` or `other`).
///
/// @param ends finds the end of a line
/// @param range finds the part of a line that is compared, as selected with `sort -k`
/// @param fold whether lower case counts as upper case
record TextKey(LineEnds ends, KeyRange range, boolean fold) implements SortKey {
  @Override
  public long word(byte[] bytes, int start, int index) {
    int end = ends.next(bytes, start);
    int from = range.keyStart(bytes, start, end);
    int to = Math.max(from, range.keyEnd(bytes, start, end));
    return TextWords.wordAt(bytes, from + index * TextWords.BYTES, to, fold);
  }

  @Override
  public boolean isLast(long word) {
    return TextWords.isLast(word);
  }

  @Override
  public int words(byte[] bytes, int start, long[] target, int count) {
    int end = ends.next(bytes, start);
    int from = range.keyStart(bytes, start, end);
    int to = Math.max(from, range.keyEnd(bytes, start, end));
    for (int i = count; i < target.length; i++) {
      target[i] = TextWords.wordAt(bytes, from, to, fold);
      if (TextWords.isLast(target[i])) {
        return i + 1;
      }
      from += TextWords.BYTES;
    }
    return target.length;
  }

  @Override
  public int difference(byte[] bytes, int one, int other, int index) {
    int oneEnd = ends.next(bytes, one);
    int oneFrom = range.keyStart(bytes, one, oneEnd);
    int oneTo = Math.max(oneFrom, range.keyEnd(bytes, one, oneEnd));
    int otherEnd = ends.next(bytes, other);
    int otherFrom = range.keyStart(bytes, other, otherEnd);
    int otherTo = Math.max(otherFrom, range.keyEnd(bytes, other, otherEnd));
    for (int i = index, offset = index * TextWords.BYTES; ; i++, offset += TextWords.BYTES) {
      long word = TextWords.wordAt(bytes, oneFrom + offset, oneTo, fold);
      if (word != TextWords.wordAt(bytes, otherFrom + offset, otherTo, fold)) {
        return i;
      }
      if (TextWords.isLast(word)) {
        return -1;
      }
    }
  }
}
