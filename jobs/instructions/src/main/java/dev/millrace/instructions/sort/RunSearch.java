package dev.millrace.instructions.sort;

import dev.millrace.base.Limits;
import dev.millrace.instructions.sort.RunReader.Slice;
import dev.millrace.instructions.sort.SortedPart.Sample;
import dev.millrace.instructions.sort.SortedRun.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the bytes of a sorted run that hold a given key range, so that a merging task reads only
/// those. A run is stored as one or more parts in the outputs of earlier tasks, and a `Place`
/// locates such a part. A bound of the range is a `LinePrefix`, which is the start of a line's sort
/// key. Used by a single task.
///
/// To find a bound, the search first narrows the range using the part's key samples. It then
/// bisects down to one storage frame, and scans that frame line by line.
final class RunSearch {
  private final RunReader reader;
  private final byte[] memory;
  private final LineOrder order;
  private final int windowBytes;

  /// @param reader a reader over `memory`, with space for the longest line
  /// @param windowBytes the size at which bisection stops and the rest is scanned; at least 2
  RunSearch(RunReader reader, byte[] memory, LineOrder order, int windowBytes) {
    this.reader = reader;
    this.memory = memory;
    this.order = order;
    this.windowBytes = windowBytes;
  }

  /// Returns the slices of a run that hold the lines from `low` (inclusive) to `high` (exclusive).
  ///
  /// @param run the run, including its samples
  /// @param low empty to begin at the start of the run
  /// @param high empty to continue to the end of the run
  List<Slice> slicesInRange(SortedRun run, Optional<LinePrefix> low, Optional<LinePrefix> high) {
    List<Slice> slices = new ArrayList<>();
    for (Place place : run.parts()) {
      long from = low.map(prefix -> lowerBound(place, prefix)).orElse(0L);
      long to = high.map(prefix -> lowerBound(place, prefix)).orElse(place.part().sizeBytes());
      if (from < to) {
        slices.add(new Slice(place.task(), place.offset() + from, place.offset() + to));
      }
    }
    return slices;
  }

  /// Returns the offset of the first line in the part that is not before `prefix`, or the part's
  /// size if there is none.
  long lowerBound(Place place, LinePrefix prefix) {
    SortedPart part = place.part();
    if (part.last().isBefore(prefix)) {
      return part.sizeBytes();
    }
    long from = 0; // all lines that begin before this offset are before the prefix
    long boundary = part.sizeBytes(); // no line from this offset on is before the prefix
    // A sample holds only the start of its line's key. If that start is shorter than `prefix` and
    // agrees with it, the line could be on either side. Neither branch applies to such a sample.
    for (Sample sample : part.samples()) {
      if (sample.prefix().isBefore(prefix)) {
        from = sample.offset();
      } else if (sample.prefix().compareTo(prefix) >= 0) {
        boundary = sample.offset();
        break;
      }
    }
    long to = boundary; // no line begins between this offset and the boundary
    while (to - from > windowBytes) {
      long middle = middle(place, from, to);
      reader.begin(List.of(slice(place, middle, part.sizeBytes())), windowBytes);
      reader.next(); // skip the rest of the line that contains the midpoint
      // Probe the first line that begins after the midpoint. If none begins before `to`, only the
      // first half of the range is left to search.
      if (!reader.next() || offset(place) >= to) {
        to = middle + 1;
      } else if (order.isBefore(memory, reader.start(), prefix)) {
        from = offset(place) + reader.end() - reader.start();
      } else {
        boundary = offset(place);
        to = boundary;
      }
    }
    return from < to
        ? lowerBoundInWindow(place, prefix, slice(place, from, boundary), to).orElse(boundary)
        : boundary;
  }

  /// Scans the lines that begin before the offset `to`, and returns the offset of the first one
  /// that is not before `prefix`. Returns empty if all of them are before it.
  private Optional<Long> lowerBoundInWindow(Place place, LinePrefix prefix, Slice lines, long to) {
    reader.begin(List.of(lines), windowBytes);
    while (reader.next() && offset(place) < to) {
      if (!order.isBefore(memory, reader.start(), prefix)) {
        return Optional.of(offset(place));
      }
    }
    return Optional.empty();
  }

  /// Returns the offset of the reader's current line within the part.
  private long offset(Place place) {
    return reader.position() - place.offset();
  }

  private static Slice slice(Place place, long from, long to) {
    return new Slice(place.task(), place.offset() + from, place.offset() + to);
  }

  /// Returns the midpoint of a range, moved back to the start of its storage frame if that is still
  /// within the range.
  private static long middle(Place place, long from, long to) {
    long middle = from + (to - from) / 2;
    long frame = middle - (place.offset() + middle) % Limits.FRAME_BYTES;
    return frame > from ? frame : middle;
  }
}
