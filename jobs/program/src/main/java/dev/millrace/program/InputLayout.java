package dev.millrace.program;

import dev.millrace.base.Check;
import java.util.ArrayList;
import java.util.List;

/// Maps between a job's individual inputs and byte positions in their concatenation. A [Piece] is a
/// range of that concatenation, and a [Segment] is the part of a piece that lies in one input.
/// Immutable.
public final class InputLayout {
  private final long[] starts; // the start of each input, followed by the end of the last
  private final List<String> labels;
  private final int groupSize;

  /// @param sizesBytes the size of each input, 0 or more
  /// @param labels the label of each input
  /// @param groupSize the number of consecutive inputs that are always kept whole and in the same
  ///   piece
  public InputLayout(List<Long> sizesBytes, List<String> labels, int groupSize) {
    Check.that(
        labels.size() % groupSize == 0, "%d inputs in groups of %d", labels.size(), groupSize);
    this.groupSize = groupSize;
    Check.that(sizesBytes.size() == labels.size(), "%d labels", labels.size());
    this.labels = List.copyOf(labels);
    this.starts = new long[sizesBytes.size() + 1];
    for (int i = 0; i < sizesBytes.size(); i++) {
      starts[i + 1] = Math.addExact(starts[i], sizesBytes.get(i));
    }
  }

  public int inputs() {
    return labels.size();
  }

  public String label(int input) {
    return labels.get(input);
  }

  public long start(int input) {
    return starts[input];
  }

  public long sizeBytes(int input) {
    return starts[input + 1] - starts[input];
  }

  public long totalBytes() {
    return starts[labels.size()];
  }

  /// Returns a layout that treats each group as a single input, for splitting into pieces.
  public InputLayout groups() {
    if (groupSize == 1) {
      return this;
    }
    List<Long> sizes = new ArrayList<>();
    List<String> firstLabels = new ArrayList<>();
    for (int i = 0; i < inputs(); i += groupSize) {
      sizes.add(starts[i + groupSize] - starts[i]);
      firstLabels.add(labels.get(i));
    }
    return new InputLayout(sizes, firstLabels, 1);
  }

  /// Returns the index of the input that contains the byte at `position`. If there are empty inputs
  /// at exactly that position, returns the first of those instead. For example, with sizes 5, 0 and
  /// 3, position 5 gives input 1 and position 6 gives input 2. Returns the number of inputs if
  /// there is no such input.
  public int inputAt(long position) {
    int low = 0;
    int high = inputs();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (starts[middle + 1] > position || starts[middle] >= position) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /// Returns the part of each input that belongs to `piece`. An empty input belongs to the piece
  /// that contains the next byte, or to the last piece if no byte follows. If its group is not
  /// empty, it stays with the group instead.
  public List<Segment> segments(Piece piece) {
    List<Segment> segments = new ArrayList<>();
    boolean last = piece.end() == totalBytes();
    // Round up to the start of a group: the rest of an earlier group belongs to an earlier piece.
    int first = Math.ceilDiv(inputAt(piece.offset()), groupSize) * groupSize;
    for (int i = first; i < inputs(); i++) {
      // Stop at the first group that begins at or after the piece's end. The last piece also takes
      // the empty inputs that follow it.
      if (i % groupSize == 0 && starts[i] >= piece.end() && !(last && sizeBytes(i) == 0)) {
        break;
      }
      long from = Math.max(starts[i], piece.offset());
      long to = Math.min(starts[i + 1], piece.end());
      segments.add(new Segment(i, labels.get(i), from - starts[i], to - from));
    }
    return segments;
  }
}
