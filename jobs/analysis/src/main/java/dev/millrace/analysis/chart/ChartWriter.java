package dev.millrace.analysis.chart;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Report;
import dev.millrace.base.Check;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes a chart file in one pass. The file lets the console draw any time range of a long series
/// with a few small reads. Not thread-safe.
///
/// The file holds several *levels*: the samples themselves, and then their minima and maxima over
/// ever wider intervals. A level's entries are stored in blocks. A *page* is a list of [Link]s
/// (pointers) to up to 128 blocks, and the *directory* at the end of the file lists each level's
/// pages. The package documentation has the layout.
///
/// In a long series of evenly spaced samples, the samples are *packed*: their times are stored as
/// *runs*, each with a start, a step and a count (see [PackedBlock]).
///
/// The writer keeps one block per level in memory, plus a 20-byte link for each page, which covers
/// about 1.5 MiB of blocks.
///
/// Minima and maxima are stored because averages would hide spikes.
public final class ChartWriter {
  /// The maximum absolute value of a time, about 18,000 years.
  static final long MAX_MICROS = 1L << 59;

  /// The ASCII bytes of `MRCHART1`.
  static final long MAGIC = 0x4d52434841525431L;

  static final int BLOCK_BYTES = 12 * 1024;

  /// A 10-byte time, a gap flag and two floats.
  private static final int LONGEST_ENTRY_BYTES = 19;

  private static final int PAGE_LINKS = 128;

  /// The typical sampling interval of a series is estimated as the median over this many samples at
  /// its start.
  private static final int PROBE_SAMPLES = 64;

  /// The width of the finest aggregated level, in sampling intervals, if the series is not packed.
  private static final int FIRST_FACTOR = 8;

  /// The same for a packed series.
  private static final int FIRST_PACKED_FACTOR = 64;

  /// How many times wider each aggregated level is than the previous one.
  private static final int FACTOR = 4;

  /// A series is packed if it has at least `PackedBlock.MAX_SAMPLES` samples, and the first that
  /// many samples form at most this number of runs.
  private static final int MAX_RUNS = 256;

  /// A level with at most this many entries needs no coarser level above it.
  private static final int MAX_TOP_LEVEL_ENTRIES = 256;

  private final String file;
  private final OutputStream out;
  private long writtenBytes;

  // The first `buffered` elements of these arrays are the samples that haven't been flushed yet.
  // The times are in seconds.
  private double[] times = new double[PROBE_SAMPLES];
  private double[] values = new double[PROBE_SAMPLES];
  private int buffered;

  /// The level that holds the samples themselves, or null until the first flush.
  private @Nullable Level samples;

  private boolean packed;
  private double firstSeconds;
  private double lastSeconds = Double.NEGATIVE_INFINITY;
  private boolean inGap;

  /// Creates the result file with the given name.
  public ChartWriter(Output output, String file) {
    this.file = file;
    this.out = output.create(file);
  }

  /// Adds a value, which is stored as a `float` at a whole microsecond. NaN begins a gap, which
  /// lasts until the next value. The time must not be before the last one.
  public void add(double seconds, double value) throws IOException {
    if (seconds < lastSeconds) {
      Check.that(
          micros(seconds) == micros(lastSeconds),
          "%s: the time %s follows %s",
          file,
          seconds,
          lastSeconds);
    }
    lastSeconds = seconds;
    boolean gap = Double.isNaN(value);
    if (gap && inGap) {
      return;
    }
    inGap = gap;
    times[buffered] = seconds;
    values[buffered++] = value;
    if (buffered == times.length) {
      growOrFlush();
    }
  }

  /// Adds `count` values, none of which is NaN, with rising times.
  public void addAll(double[] seconds, double[] numbers, int count) throws IOException {
    add(seconds[0], numbers[0]);
    for (int done = 1; done < count; ) {
      int length = Math.min(count - done, times.length - buffered);
      System.arraycopy(seconds, done, times, buffered, length);
      System.arraycopy(numbers, done, values, buffered, length);
      done += length;
      buffered += length;
      if (buffered == times.length) {
        growOrFlush();
      }
    }
    lastSeconds = seconds[count - 1];
  }

  private void growOrFlush() throws IOException {
    if (buffered < PackedBlock.MAX_SAMPLES) {
      times = Arrays.copyOf(times, 2 * buffered);
      values = Arrays.copyOf(values, 2 * buffered);
    } else {
      flush();
    }
  }

  private void flush() throws IOException {
    if (samples == null) {
      samples = firstLevel();
    }
    if (packed && buffered > 0) {
      samples.pack();
    } else {
      for (int i = 0; i < buffered; i++) {
        float stored = toStoredFloat(values[i]);
        samples.append(micros(times[i]), stored, stored, Float.isNaN(stored));
      }
    }
    buffered = 0;
  }

  static float toStoredFloat(double value) {
    if (Double.isNaN(value)) {
      return Float.NaN; // The bits of a computed NaN differ between x86 and ARM.
    }
    float stored = (float) value;
    return Float.isInfinite(stored) ? Math.copySign(Float.MAX_VALUE, stored) : stored;
  }

  /// Writes the remaining blocks and the directory, completing the file.
  public void finish() throws IOException {
    List<Level> levels = new ArrayList<>();
    flush();
    Level next = samples;
    while (next != null) {
      levels.add(next);
      next = next.finish();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream directory = new DataOutputStream(bytes);
    directory.writeInt(levels.size() + (packed ? 1 : 0));
    if (packed) {
      // The format puts two placeholder levels first: an empty one, and one that points to the
      // finest aggregated level. The packed level goes last, and is left out of the count above.
      writeLevel(directory, /* widthMicros= */ 0, List.of());
      writeLevel(directory, /* widthMicros= */ 1, levels.get(1).pages);
      levels.add(levels.removeFirst());
    }
    for (Level level : levels) {
      writeLevel(directory, level.widthMicros, level.pages);
    }
    directory.writeInt(directory.size());
    directory.writeLong(MAGIC);
    bytes.writeTo(out);
  }

  private static void writeLevel(DataOutputStream directory, long widthMicros, List<Link> pages)
      throws IOException {
    directory.writeLong(widthMicros);
    directory.writeInt(pages.size());
    directory.write(bytes(pages));
  }

  /// Returns the entry that lists this chart in an analysis report, with the time range of the data
  /// written so far. The entry's `person`, and its `low` and `high` limits, are left empty.
  public Report.Chart describe(String channel, String unit) {
    double from = micros(samples == null ? times[0] : firstSeconds) / 1e6;
    double to = Math.max(from, micros(lastSeconds) / 1e6);
    return new Report.Chart(file, "", channel, unit, from, to, Optional.empty(), Optional.empty());
  }

  static long micros(double seconds) {
    return Math.clamp(Math.round(seconds * 1e6), -MAX_MICROS, MAX_MICROS);
  }

  /// Creates the level that holds the samples. The samples buffered so far decide whether the
  /// series is packed, and how wide the finest aggregated level is.
  private Level firstLevel() {
    firstSeconds = times[0];
    int runs = 0;
    for (int at = 0; at < buffered; at = PackedBlock.endOfRun(times, at, buffered)) {
      runs++;
    }
    packed = buffered == PackedBlock.MAX_SAMPLES && runs <= MAX_RUNS;
    int probed = Math.min(buffered, PROBE_SAMPLES);
    long[] steps = new long[Math.max(1, probed - 1)];
    for (int i = 1; i < probed; i++) {
      steps[i - 1] = micros(times[i]) - micros(times[i - 1]);
    }
    Arrays.sort(steps);
    int factor = packed ? FIRST_PACKED_FACTOR : FIRST_FACTOR;
    // The finest aggregated level is `factor` times as wide as the median step between samples.
    return new Level(0, factor * Math.clamp(steps[steps.length / 2], 1, MAX_MICROS / factor));
  }

  /// Appends a block or page to the file, and returns a link to it.
  private Link store(long firstMicros, byte[] bytes, int length) throws IOException {
    out.write(bytes, 0, length);
    writtenBytes += length;
    return new Link(firstMicros, writtenBytes - length, length);
  }

  private static byte[] bytes(List<Link> links) {
    ByteBuffer bytes = ByteBuffer.allocate(links.size() * Link.BYTES);
    links.forEach(link -> link.write(bytes));
    return bytes.array();
  }

  /// Returns the lower of two values, ignoring NaN.
  static float lower(float one, float other) {
    return other < one || Float.isNaN(one) ? other : one;
  }

  static float higher(float one, float other) {
    return other > one || Float.isNaN(one) ? other : one;
  }

  /// Writes the entries of one level, and aggregates them into the entries of the next coarser
  /// level, the level *above*. The `aggregate` fields accumulate the minimum and maximum for the
  /// current interval of the level above. When an entry falls beyond that interval, the aggregate
  /// is appended to the level above, which does the same in turn.
  private final class Level {
    /// The time that each entry covers, or 0 for the level that holds the samples.
    final long widthMicros;

    final List<Link> pages = new ArrayList<>();

    /// The links to the blocks that have been written since the last page.
    private final List<Link> blocks = new ArrayList<>();

    /// The block being filled. Its first `length` bytes are in use, and its first entry has the
    /// time `blockMicros`.
    private byte[] block = new byte[BLOCK_BYTES / 32];

    private int length;
    private long blockMicros;
    private long previousMicros;
    private long previousStep;

    /// The number of entries in this level so far.
    private long entries;

    private final long aboveWidthMicros;
    private @Nullable Level above;
    private long aggregateEndMicros = Long.MIN_VALUE;
    private float aggregateMin;
    private float aggregateMax;
    private boolean aggregateHasGap;

    Level(long widthMicros, long aboveWidthMicros) {
      this.widthMicros = widthMicros;
      this.aboveWidthMicros = aboveWidthMicros;
    }

    void append(long micros, float min, float max, boolean gap) throws IOException {
      if (block.length - length < LONGEST_ENTRY_BYTES) {
        makeSpace();
      }
      int at = length;
      if (at == 0) {
        blockMicros = micros;
        previousMicros = micros;
        previousStep = 0;
      }
      // Store the time as the change in the step between entries. The times 10, 12, 14 and 17 have
      // the steps 0, 2, 2 and 3, and are stored as 0, 2, 0 and 1. The encoding is a zigzag varint
      // as in Protocol Buffers: the sign moves to the lowest bit, and each byte holds 7 bits.
      long change = micros - previousMicros - previousStep;
      previousStep += change;
      previousMicros = micros;
      long zigzag = (change << 1) ^ (change >> 63);
      for (; (zigzag & ~0x7fL) != 0; zigzag >>>= 7) {
        block[at++] = (byte) (zigzag | 0x80);
      }
      block[at++] = (byte) zigzag;
      // An aggregated entry has a gap flag, a minimum and a maximum. A sample has only one value.
      if (widthMicros > 0) {
        block[at] = (byte) (gap ? 1 : 0);
        at = put(at + 1, min);
      }
      length = put(at, max);
      advanceTo(micros);
      aggregate(min, max, gap, /* count= */ 1);
    }

    /// Writes the buffered samples as one packed block, and aggregates them for the level above.
    void pack() throws IOException {
      double lowest = Double.POSITIVE_INFINITY;
      double highest = Double.NEGATIVE_INFINITY;
      for (int from = 0; from < buffered; ) {
        advanceTo(micros(times[from]));
        // Find a batch of samples that all fall into the current interval of the level above. Start
        // with the 64 that an interval usually holds, and leave out any that are past its end. A
        // time within half a microsecond of the end would be rounded up to it, so it is past too.
        double endSeconds = (aggregateEndMicros - 0.5) / 1e6;
        int end = Math.min(buffered, from + FIRST_PACKED_FACTOR);
        while (end > from + 1 && times[end - 1] >= endSeconds) {
          end--;
        }
        double min = Double.POSITIVE_INFINITY;
        double max = Double.NEGATIVE_INFINITY;
        boolean gap = false;
        for (int i = from; i < end; i++) {
          double value = values[i];
          min = value < min ? value : min;
          max = value > max ? value : max;
          gap |= Double.isNaN(value);
        }
        // If all values in the batch are NaN, `min` is still greater than `max`.
        aggregate(
            min <= max ? toStoredFloat(min) : Float.NaN,
            min <= max ? toStoredFloat(max) : Float.NaN,
            gap,
            end - from);
        lowest = Math.min(lowest, min);
        highest = Math.max(highest, max);
        from = end;
      }
      byte[] bytes = PackedBlock.write(times, values, buffered, lowest, highest);
      addBlock(store(micros(times[0]), bytes, bytes.length));
    }

    /// If `micros` is beyond the current aggregate's interval, passes that aggregate to the level
    /// above, and starts an empty one for the interval that contains `micros`.
    private void advanceTo(long micros) throws IOException {
      if (micros >= aggregateEndMicros) {
        appendAggregateToLevelAbove();
        // The new interval ends one width after its start. Usually it is the very next interval,
        // which starts at the old end. Otherwise, round `micros` down to a multiple of the width.
        // The first case only saves a division.
        aggregateEndMicros =
            aboveWidthMicros
                + (micros < aggregateEndMicros + aboveWidthMicros
                    ? aggregateEndMicros
                    : micros - Math.floorMod(micros, aboveWidthMicros));
        aggregateMin = Float.NaN;
        aggregateMax = Float.NaN;
        aggregateHasGap = false;
      }
    }

    private void aggregate(float min, float max, boolean gap, int count) {
      aggregateMin = lower(aggregateMin, min);
      aggregateMax = higher(aggregateMax, max);
      aggregateHasGap |= gap;
      entries += count;
    }

    private void makeSpace() throws IOException {
      if (block.length < BLOCK_BYTES) {
        block = Arrays.copyOf(block, 2 * block.length);
      } else {
        writeBlock();
      }
    }

    /// Writes a value in big-endian order, and returns the index after it.
    private int put(int at, float value) {
      int bits = Float.floatToRawIntBits(value);
      block[at] = (byte) (bits >> 24);
      block[at + 1] = (byte) (bits >> 16);
      block[at + 2] = (byte) (bits >> 8);
      block[at + 3] = (byte) bits;
      return at + Float.BYTES;
    }

    /// Writes this level's last block and page. Returns the next coarser level, or null if this
    /// level has so few entries that it is the top level.
    @Nullable Level finish() throws IOException {
      if (length > 0) {
        writeBlock();
      }
      if (!blocks.isEmpty()) {
        writePage();
      }
      if (entries <= MAX_TOP_LEVEL_ENTRIES) {
        return null;
      }
      appendAggregateToLevelAbove();
      return above;
    }

    private void appendAggregateToLevelAbove() throws IOException {
      // Before the first entry, there is no aggregate yet. And a level needs no coarser one if its
      // entries are so wide that a few dozen cover the whole possible time range.
      if (entries == 0 || widthMicros > MAX_MICROS / 16) {
        return;
      }
      if (above == null) {
        above = new Level(aboveWidthMicros, FACTOR * aboveWidthMicros);
      }
      above.append(
          aggregateEndMicros - aboveWidthMicros, aggregateMin, aggregateMax, aggregateHasGap);
    }

    private void writeBlock() throws IOException {
      addBlock(store(blockMicros, block, length));
      length = 0;
    }

    private void addBlock(Link link) throws IOException {
      blocks.add(link);
      if (blocks.size() == PAGE_LINKS) {
        writePage();
      }
    }

    private void writePage() throws IOException {
      byte[] page = bytes(blocks);
      pages.add(store(blocks.getFirst().firstMicros(), page, page.length));
      blocks.clear();
    }
  }
}
