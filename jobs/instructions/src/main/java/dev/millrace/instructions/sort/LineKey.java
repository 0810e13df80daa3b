package dev.millrace.instructions.sort;

/// The sort key that compares the whole line as text. Like every `SortKey`, it encodes the text as
/// a sequence of 64-bit *words*, so that one integer comparison covers several bytes. A word holds
/// up to seven bytes of text, and its lowest byte shows whether more text follows ([TextWords]).
///
/// This key detects the end of the line as it reads each word, instead of searching for it first.
///
/// @param ends finds the line terminator
record LineKey(LineEnds ends) implements SortKey {

  /// Returns word number `index` of the line that begins at `start`.
  @Override
  public long word(byte[] bytes, int start, int index) {
    // Read eight bytes: the word's seven, and one more to see whether the line goes on. `marks` is
    // 0 if none of them is the terminator. Otherwise, its lowest set bit lies in the terminator's
    // byte, so that bit's position divided by 8 is the number of text bytes before it.
    long eight = (long) LineEnds.LONGS.get(bytes, start + index * TextWords.BYTES);
    long marks = ends.terminatorMask(eight);
    return marks == 0
        ? TextWords.fullWord(eight)
        : TextWords.lastWord(eight, Long.numberOfTrailingZeros(marks) >>> 3);
  }

  @Override
  public boolean isLast(long word) {
    return TextWords.isLast(word);
  }

  /// Appends the line's words to the `count` words already in `target`, as far as they fit. Returns
  /// the new number of words in `target`.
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

  /// Compares the lines that begin at `one` and `other`, from word number `index` on. Returns the
  /// index of the first word that differs, or -1 if there is none.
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
