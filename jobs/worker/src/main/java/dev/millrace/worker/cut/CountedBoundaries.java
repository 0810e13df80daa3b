package dev.millrace.worker.cut;

import dev.millrace.base.ByteUnits;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// Finds the boundaries of records that have a fixed number of lines, so that an input can be split
/// between tasks without dividing a record. The bytes near a split point don't reveal the line
/// number, so lines are counted from the start of the input. A job's tasks on one worker share
/// their counts, so the worker scans each input about once. Thread-safe.
final class CountedBoundaries implements RecordBoundaries {
  /// The distance in bytes between cached line counts.
  private static final long STEP_BYTES = 4 * ByteUnits.MIB;

  private final int headerLines;
  private final Optional<HeaderLinePrefix> linePrefix;
  private final int recordLines;

  /// Caches, for each input, the number of lines before each position that has been reached.
  private final Map<Integer, NavigableMap<Long, Long>> counts = new ConcurrentHashMap<>();

  /// @param headerLines the number of lines before the first record
  /// @param linePrefix if present, it identifies the header lines, and `headerLines` is ignored
  /// @param recordLines the number of lines in each record
  CountedBoundaries(int headerLines, Optional<HeaderLinePrefix> linePrefix, int recordLines) {
    this.linePrefix = linePrefix;
    this.headerLines = headerLines;
    this.recordLines = recordLines;
  }

  /// Always true, because [#skip] has already found the first line of a record.
  @Override
  public boolean recordBeginsAt(InputBytes input, long line) {
    return true;
  }

  /// Returns the byte offset of the first record that begins at or after the byte offset `line`,
  /// which is the start of a line. For example, with one header line and four lines per record,
  /// records begin after 1, 5, 9, … lines. If 6 lines precede `line`, 3 more are skipped.
  @Override
  public long skip(InputBytes input, long line) {
    long next = line;
    long first =
        linePrefix.isPresent()
            ? linesBefore(input, linePrefix.get().headerLength(input))
            : headerLines;
    for (int n = Math.floorMod(first - linesBefore(input, line), recordLines); n > 0; n--) {
      next = input.lineEnd(next);
    }
    return next;
  }

  private long linesBefore(InputBytes input, long position) {
    NavigableMap<Long, Long> lineCounts =
        counts.computeIfAbsent(
            input.inputIndex(), _ -> new ConcurrentSkipListMap<>(Map.of(0L, 0L)));
    while (true) { // No lock: a task that waits for its slot must not hold up the others.
      Map.Entry<Long, Long> last = Objects.requireNonNull(lineCounts.floorEntry(position));
      long to = Math.min(position, last.getKey() + STEP_BYTES);
      long[] lines = {last.getValue()};
      input.scan(last.getKey(), to, (bytes, n) -> lines[0] += ByteSearch.count(bytes, n, '\n'));
      if (to == position) {
        return lines[0];
      }
      lineCounts.put(to, lines[0]);
    }
  }
}
