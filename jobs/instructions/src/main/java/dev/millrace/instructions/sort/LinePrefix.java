package dev.millrace.instructions.sort;

import java.util.Arrays;

/// The beginning of a line's sort key, as a sequence of 64-bit words (see `LineOrder`). It stands
/// for all lines whose keys begin with these words. Prefixes serve as samples of sorted data and as
/// the boundaries between the ranges that tasks merge. Immutable.
final class LinePrefix implements Comparable<LinePrefix> {
  /// The empty prefix, which matches every line.
  static final LinePrefix NONE = new LinePrefix(new long[0], false);

  private final long[] words;
  private final boolean complete;

  /// @param words the words, which are not copied
  /// @param complete whether these are all of the line's words
  LinePrefix(long[] words, boolean complete) {
    this.words = words;
    this.complete = complete;
  }

  int length() {
    return words.length;
  }

  long word(int index) {
    return words[index];
  }

  boolean isComplete() {
    return complete;
  }

  /// Returns the number of leading words that this prefix has in common with `other`.
  int commonWordCount(LinePrefix other) {
    int mismatch = Arrays.mismatch(words, other.words);
    return mismatch < 0 ? words.length : mismatch;
  }

  /// The first `count` words of this prefix.
  LinePrefix first(int count) {
    return count >= words.length ? this : new LinePrefix(Arrays.copyOf(words, count), false);
  }

  /// Whether all lines that begin with this prefix come before all lines that begin with `other`.
  /// If neither prefix is before the other, one of them begins with the other.
  boolean isBefore(LinePrefix other) {
    int shared = commonWordCount(other);
    return shared < Math.min(words.length, other.words.length)
        && words[shared] < other.words[shared];
  }

  /// Whether both prefixes are complete lines with the same words.
  boolean isSameLine(LinePrefix other) {
    return complete && other.complete && Arrays.equals(words, other.words);
  }

  /// Orders prefixes by the lowest line that could begin with each.
  @Override
  public int compareTo(LinePrefix other) {
    return Arrays.compare(words, other.words);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LinePrefix prefix && Arrays.equals(words, prefix.words);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(words);
  }

  @Override
  public String toString() {
    return Arrays.toString(words);
  }
}
