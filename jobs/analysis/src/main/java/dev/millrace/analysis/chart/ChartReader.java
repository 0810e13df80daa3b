package dev.millrace.analysis.chart;

import dev.millrace.analysis.chart.ChartView.Column;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.tables.Source;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.DoublePredicate;

/// Reads the data for a time range from a chart file, at the resolution that a display needs. Not
/// thread-safe.
///
/// A chart file holds one series at several *levels*: the samples themselves, and then their minima
/// and maxima over ever wider intervals. A level's entries are stored in blocks, with a two-step
/// index: the file's directory links to *pages*, and each page links to blocks. A [Link] holds its
/// target's position in the file and the time of its first entry. The package documentation has the
/// layout.
///
/// The result is a *view*: a series of *columns*, each with the minimum and maximum for one
/// horizontal step of the display.
///
/// Opening the file takes one or two reads. A view of evenly sampled values reads one or two pages
/// of links, and up to four blocks or one contiguous range of packed samples, regardless of the
/// size of the file and the range. Any user can store a file under a chart's name, so every length
/// is validated, and an invalid one causes `BAD_INPUT`.
public final class ChartReader {
  private static final int TAIL_BYTES = 4096;
  private static final int FOOTER_BYTES = 12;
  private static final int MAX_DIRECTORY_BYTES = 16 << 20;

  /// The maximum number of blocks that a view reads. If a range has more, the next coarser level is
  /// used.
  private static final int VIEW_BLOCKS = 4;

  /// Replaces `VIEW_BLOCKS` for a packed level, whose blocks are all fetched with a single read.
  private static final int PACKED_VIEW_BLOCKS = 15;

  private static final int MAX_PACKED_READ_BYTES = 4 << 20;

  /// The extra columns that a view can need: two because the range is extended to whole columns at
  /// both ends, and two for the nearest entries before and after the range.
  private static final int OUTER_COLUMNS = 4;

  /// @param widthMicros the interval that each entry covers, or 0 if the entries are samples
  /// @param packed whether the level stores evenly spaced samples compactly (see [PackedBlock])
  private record Level(long widthMicros, List<Link> pages, boolean packed) {}

  /// A sample, for which `min` and `max` are both its value, or the extremes over an interval.
  ///
  /// @param gap whether a gap in the series begins here
  private record Entry(long micros, float min, float max, boolean gap) {}

  private final Source source;

  /// The levels from finest to coarsest. The first level holds the samples, and has a width of 0.
  private final List<Level> levels;

  /// Reads the directory of the file.
  public ChartReader(Source source) {
    this.source = source;
    try {
      this.levels = levels(directory());
    } catch (BufferUnderflowException e) {
      throw damaged();
    }
  }

  /// Returns the view between two times, both inclusive.
  ///
  /// @param columns the maximum number of columns, which is clamped to between 8 and
  ///   [ChartView#MAX_COLUMNS]
  /// @throws MillraceException `INVALID_ARGUMENT` if the times are not a valid range
  public ChartView view(double fromSeconds, double toSeconds, int columns) {
    if (!(fromSeconds <= toSeconds)) {
      throw MillraceException.invalid("chart: invalid time range: specify the earlier time first");
    }
    try {
      return viewOf(
          ChartWriter.micros(fromSeconds),
          ChartWriter.micros(toSeconds),
          Math.clamp(columns, 2 * OUTER_COLUMNS, ChartView.MAX_COLUMNS));
    } catch (BufferUnderflowException e) {
      throw damaged();
    }
  }

  /// Returns the time of the first sample after `afterSeconds` whose value satisfies `valueFilter`.
  /// This reads every sample up to the match.
  public OptionalDouble nextMatchingTime(double afterSeconds, DoublePredicate valueFilter) {
    long start = ChartWriter.micros(afterSeconds) + 1;
    long offset = -1;
    try {
      for (Link page : covering(levels.getFirst().pages, start, Long.MAX_VALUE)) {
        for (Link block : covering(links(page), start, Long.MAX_VALUE)) {
          // Each block must come after the previous one, so that a crafted file can't make this
          // loop read the same block over and over.
          require(block.offset() >= offset);
          offset = block.offset() + block.length();
          for (Entry entry : entries(List.of(block), levels.getFirst(), start, Long.MAX_VALUE)) {
            if (entry.micros >= start && valueFilter.test(entry.min)) {
              return OptionalDouble.of(entry.micros / 1e6);
            }
          }
        }
      }
      return OptionalDouble.empty();
    } catch (BufferUnderflowException e) {
      throw damaged();
    }
  }

  private List<Link> links(Link page) {
    List<Link> links = new ArrayList<>();
    for (ByteBuffer entries = read(page); entries.hasRemaining(); ) {
      links.add(Link.read(entries));
    }
    return links;
  }

  /// Builds the view of a range that is given in microseconds. It starts with the coarsest level
  /// whose entries are no wider than a column, and moves to coarser levels until the range fits in
  /// a few blocks.
  private ChartView viewOf(long from, long to, int columns) {
    long minColumnMicros = Math.max(1, Math.ceilDiv(to - from, columns - OUTER_COLUMNS));
    int index = 0;
    while (index + 1 < levels.size() && levels.get(index + 1).widthMicros <= minColumnMicros) {
      index++;
    }
    for (Level level : levels.subList(index, levels.size())) {
      // Round the column width up to a whole number of this level's intervals, and extend the range
      // to whole columns. For example, at a level of 4 s, columns of at least 10 s become 12 s
      // wide, and the range from 30 s to 100 s becomes 24 s to 108 s.
      long unit = Math.max(1, level.widthMicros);
      long width = Math.ceilDiv(minColumnMicros, unit) * unit;
      long start = from - Math.floorMod(from, width);
      long end = to - Math.floorMod(to, width) + width;
      List<Link> pages = covering(level.pages, start, end);
      // The few blocks that a view may read span at most two pages, and `covering` adds a third
      // page after the range. More pages mean too many blocks, so skip this level without a read.
      if (pages.size() > 3) {
        continue;
      }
      List<Link> links = new ArrayList<>();
      for (Link page : pages) {
        // Stop reading pages once a block that begins after the range is known.
        if (!links.isEmpty() && links.getLast().firstMicros() >= end) {
          break;
        }
        links.addAll(links(page));
      }
      List<Link> blocks = covering(links, start, end);
      if (blocks.stream().filter(block -> block.firstMicros() < end).count()
          <= (level.packed ? PACKED_VIEW_BLOCKS : VIEW_BLOCKS)) {
        List<Entry> entries = entries(blocks, level, start, end);
        // Show the samples themselves if each can have its own column.
        return level.widthMicros == 0 && entries.size() <= columns
            ? toView(/* width= */ 0, entries)
            : toView(width, mergeIntoColumns(entries, width));
      }
    }
    throw damaged();
  }

  /// Returns the links needed for a time range: from the last link that begins before `start`,
  /// through the first link that begins at or after `end`.
  private static List<Link> covering(List<Link> links, long start, long end) {
    int first = 0;
    while (first + 1 < links.size() && links.get(first + 1).firstMicros() < start) {
      first++;
    }
    int last = first;
    while (last < links.size() && links.get(last).firstMicros() < end) {
      last++;
    }
    return links.subList(first, Math.min(last + 1, links.size()));
  }

  private static ChartView toView(long width, List<Entry> entries) {
    return new ChartView(
        width / 1e6,
        entries.stream()
            .map(one -> new Column(one.micros / 1e6, one.min, one.max, one.gap))
            .toList());
  }

  /// Decodes the entries from `start` (inclusive) to `end` (exclusive), plus the nearest entry on
  /// each side of that range.
  private List<Entry> entries(List<Link> blocks, Level level, long start, long end) {
    if (level.packed && !blocks.isEmpty()) {
      return unpack(blocks, start, end);
    }
    boolean aggregated = level.widthMicros > 0;
    List<Entry> entries = new ArrayList<>();
    long micros = Long.MIN_VALUE;
    for (Link block : blocks) {
      require(block.firstMicros() >= micros);
      micros = block.firstMicros();
      long step = 0;
      for (ByteBuffer bytes = read(block); bytes.hasRemaining(); ) {
        // Times are delta-of-delta encoded: the varint is the change in the time between entries.
        step += readZigzagVarint(bytes);
        require(step >= 0 && micros + step >= micros);
        micros += step;
        boolean gap = aggregated && bytes.get() != 0;
        float min = bytes.getFloat();
        float max = aggregated ? bytes.getFloat() : min;
        // Of the entries before the range, keep only the last.
        if (micros < start) {
          entries.clear();
        }
        entries.add(new Entry(micros, min, max, gap || Float.isNaN(min)));
        if (micros >= end) {
          return entries;
        }
      }
    }
    return entries;
  }

  /// Decodes packed blocks. They are stored almost contiguously, so a single read fetches them all.
  private List<Entry> unpack(List<Link> blocks, long start, long end) {
    long first = blocks.getFirst().offset();
    long length = blocks.getLast().offset() + blocks.getLast().length() - first;
    require(length > 0 && length <= MAX_PACKED_READ_BYTES);
    ByteBuffer bytes = read(first, (int) length);
    List<Entry> entries = new ArrayList<>();
    for (Link block : blocks) {
      require(block.offset() >= first + bytes.position() && block.offset() < first + length);
      PackedBlock.read(
          bytes.position((int) (block.offset() - first)),
          (seconds, value) -> {
            // Keep the samples in the range and the nearest one on each side, and never let the
            // time go backwards.
            long last = entries.isEmpty() ? Long.MIN_VALUE : entries.getLast().micros;
            long micros = Math.max(last, ChartWriter.micros(seconds));
            if (micros < start) {
              entries.clear();
            }
            if (last < end) {
              entries.add(new Entry(micros, value, value, Float.isNaN(value)));
            }
          });
    }
    return entries;
  }

  /// Combines the entries that fall into the same column of `width` microseconds.
  private static List<Entry> mergeIntoColumns(List<Entry> entries, long width) {
    List<Entry> columns = new ArrayList<>();
    for (Entry entry : entries) {
      long micros = entry.micros() - Math.floorMod(entry.micros(), width);
      // Merge the entry into the last column if it belongs there. Otherwise, it starts a new column
      // and is merged with itself, which changes nothing.
      Entry sum =
          !columns.isEmpty() && columns.getLast().micros() == micros ? columns.removeLast() : entry;
      columns.add(
          new Entry(
              micros,
              ChartWriter.lower(sum.min(), entry.min()),
              ChartWriter.higher(sum.max(), entry.max()),
              sum.gap() || entry.gap()));
    }
    return columns;
  }

  /// Reads the directory, which lists the levels and their pages. The file ends with the directory,
  /// its length (4 bytes) and a magic number (8 bytes). A second read is needed only if the
  /// directory doesn't fit into the last `TAIL_BYTES`.
  private ByteBuffer directory() {
    long size = source.sizeBytes();
    require(size >= FOOTER_BYTES);
    int tail = (int) Math.min(size, TAIL_BYTES);
    ByteBuffer bytes = read(size - tail, tail);
    int length = bytes.getInt(tail - FOOTER_BYTES);
    require(bytes.getLong(tail - Long.BYTES) == ChartWriter.MAGIC);
    require(length > 0 && length <= MAX_DIRECTORY_BYTES);
    return length + FOOTER_BYTES <= tail
        ? bytes.slice(tail - FOOTER_BYTES - length, length)
        : read(size - FOOTER_BYTES - length, length);
  }

  private static List<Level> levels(ByteBuffer bytes) {
    List<Level> levels = new ArrayList<>();
    int count = bytes.getInt();
    require(count > 0 && count < Long.SIZE);
    for (int i = 0; i < count; i++) {
      long width = bytes.getLong();
      require(i == 0 ? width == 0 : width > 0 && width <= ChartWriter.MAX_MICROS);
      levels.add(new Level(width, pages(bytes), /* packed= */ false));
    }
    // If the samples are packed, their level comes after the `count` ordinary ones. The first
    // two ordinary levels are then only placeholders, and the packed level replaces both.
    if (bytes.hasRemaining()) {
      require(count > 2 && bytes.getLong() == 0);
      levels.removeFirst();
      levels.set(0, new Level(/* widthMicros= */ 0, pages(bytes), /* packed= */ true));
    }
    return levels;
  }

  private static List<Link> pages(ByteBuffer bytes) {
    List<Link> pages = new ArrayList<>();
    for (int left = bytes.getInt(); left > 0; left--) {
      pages.add(Link.read(bytes));
    }
    return pages;
  }

  private ByteBuffer read(Link link) {
    require(link.length() <= ChartWriter.BLOCK_BYTES);
    return read(link.offset(), link.length());
  }

  private ByteBuffer read(long offset, int length) {
    require(offset >= 0 && length > 0 && offset <= source.sizeBytes() - length);
    return ByteBuffer.wrap(source.bytes(offset, length));
  }

  private static long readZigzagVarint(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw damaged();
  }

  static void require(boolean condition) {
    if (!condition) {
      throw damaged();
    }
  }

  private static MillraceException damaged() {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "chart: the file is damaged or is not a chart: run the analysis again");
  }
}
