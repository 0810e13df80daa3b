package dev.millrace.instructions.sort;

import dev.millrace.base.Check;
import java.util.List;

/// Describes a sequence of sorted lines that one task of a distributed sort wrote, so that the next
/// stage can plan its merges without reading the lines. A line is identified by a [LinePrefix],
/// which holds the first few 64-bit *words* of its encoded sort key. Immutable.
///
/// @param group identifies the merge that wrote this part, or is [#NO_GROUP]. A merge writes one
///   part for each key range, so concatenating the parts of a group gives sorted output
/// @param longestLineBytes the length of the longest line's text
/// @param samples sampled lines in order, beginning with the first line. A line is omitted if its
///   first `MAX_WORDS` words equal those of the previous sample
/// @param last a prefix of the last line. After the final merge, it may have fewer words than usual
/// @param textBytes the size of the text that the part represents. It differs from `sizeBytes` only
///   for [CountedLines], which store repeated lines once with a count
record SortedPart(
    int group,
    long sizeBytes,
    int longestLineBytes,
    List<Sample> samples,
    LinePrefix last,
    long textBytes) {
  /// The `group` of a part that is a complete run by itself.
  static final int NO_GROUP = -1;

  /// The maximum number of words kept for a sampled line, which covers 224 bytes of text. A line
  /// that agrees with the previous sample in all of these words does not become a sample.
  static final int MAX_WORDS = 32;

  /// A sampled line of the part.
  ///
  /// @param offset the position of the line's first byte in the part
  /// @param prefix enough of the line's first words to distinguish it from the previous sample
  /// @param textOffset the line's position in the text that the part represents
  record Sample(long offset, LinePrefix prefix, long textOffset) {
    Sample(long offset, LinePrefix prefix) {
      this(offset, prefix, offset);
    }
  }

  SortedPart {
    Check.that(sizeBytes > 0, "an empty part");
    samples = List.copyOf(samples);
  }

  SortedPart(
      int group, long sizeBytes, int longestLineBytes, List<Sample> samples, LinePrefix last) {
    this(group, sizeBytes, longestLineBytes, samples, last, sizeBytes);
  }

  /// Whether offsets in the part equal offsets in the text that it represents.
  boolean isPlain() {
    return textBytes == sizeBytes
        && samples.stream().allMatch(sample -> sample.textOffset() == sample.offset());
  }

  LinePrefix first() {
    return samples.isEmpty() ? last : samples.getFirst().prefix();
  }

  SortedPart withSamples(List<Sample> others) {
    return new SortedPart(group, sizeBytes, longestLineBytes, others, last, textBytes);
  }
}
