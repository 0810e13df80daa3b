package dev.millrace.instructions.sort;

/// Encodes the compared part of a line as a sequence of unsigned 64-bit words. At the first index
/// where the words of two lines differ, the line with the smaller word comes first. If all words
/// agree, the lines have equal keys. Immutable.
///
/// The last word of a key is recognizable as the last, so the words of several keys can be compared
/// as one sequence.
sealed interface SortKey permits LineKey, TextKey, FilteredTextKey, NumberKey, UnitKey, FloatKey {
  /// One word of the key of the line at `start`. This takes time in proportion to the length of the
  /// line.
  ///
  /// @param index 0, or the index after a word that is not the last
  long word(byte[] bytes, int start, int index);

  /// Whether `word` is the last one of a key.
  boolean isLast(long word);

  /// Puts the key's first words into `target` from index `count` on, up to the last word or the end
  /// of `target`. This takes time in proportion to the length of the line.
  ///
  /// @return the number of words that are then in `target`
  int words(byte[] bytes, int start, long[] target, int count);

  /// The first index, from `index` on, at which two lines' words differ; -1 when they have the same
  /// key. All words before `index` agree. This takes time in proportion to the length of the lines,
  /// whatever the number of equal words.
  int difference(byte[] bytes, int one, int other, int index);
}
