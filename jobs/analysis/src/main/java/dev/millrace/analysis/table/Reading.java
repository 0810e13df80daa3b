package dev.millrace.analysis.table;

import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One row of a table, after it has been parsed and validated. Readings are sorted by
/// [ReadingSort], so they also have a compact binary form.
///
/// @param stretch the number of the section of the recording that contains this row. A new section
///   begins whenever the clock is set back, and sections are sorted separately
/// @param micros the row's time, in microseconds
/// @param line the row's line number in the file
/// @param following the rows on the next lines of the file, if they are evenly spaced in time, or
///   else null. Such a block is stored compactly, and is sorted as a unit with this row
record Reading(
    Series series, int stretch, long micros, long line, Cells cells, @Nullable EvenRows following) {
  /// Written in place of the label count if the series and stretch are the previous reading's.
  private static final short SAME_SERIES = -1;

  /// Identifies the time series that a row belongs to.
  ///
  /// @param labels the cells that distinguish one series from another: those that identify the
  ///   person, and those of any additional key columns. If the table has one row per measurement,
  ///   they also include the channel (what was measured, such as the heart rate)
  record Series(String person, List<String> labels) {}

  Reading(Series series, int stretch, long micros, long line, Cells cells) {
    this(series, stretch, micros, line, cells, null);
  }

  Reading withFollowing(@Nullable EvenRows rows) {
    return new Reading(series, stretch, micros, line, cells, rows);
  }

  /// Returns the row at `index` in the block `rows`, which follows this row in the file.
  Reading followingRow(EvenRows rows, int index) {
    return new Reading(series, stretch, rows.micros(index), line + 1 + index, rows.cells(index));
  }

  /// Orders readings by person, stretch, time and labels, and then by line.
  ///
  /// @param lastLineFirst whether the later line sorts first among duplicate rows, which is used
  ///   when the last duplicate is the one to keep
  static Comparator<Reading> order(boolean lastLineFirst) {
    return (a, b) -> {
      int order =
          a.person().equals(b.person())
              ? Integer.compare(a.stretch, b.stretch)
              : a.person().compareTo(b.person());
      order = order != 0 ? order : Long.compare(a.micros, b.micros);
      for (int i = 0; order == 0 && i < a.labels().size(); i++) {
        order = a.labels().get(i).compareTo(b.labels().get(i));
      }
      return order != 0
          ? order
          : lastLineFirst ? Long.compare(b.line, a.line) : Long.compare(a.line, b.line);
    };
  }

  String person() {
    return series.person();
  }

  List<String> labels() {
    return series.labels();
  }

  /// Whether both rows belong to the same person and time.
  boolean hasSamePersonAndTime(Reading other) {
    return micros == other.micros && stretch == other.stretch && person().equals(other.person());
  }

  boolean hasSameSeriesAndTime(Reading other) {
    return hasSamePersonAndTime(other) && series.equals(other.series);
  }

  /// Returns an upper estimate of this reading's size on the heap.
  int heapBytes() {
    // 96 and 48 allow for the objects' overhead. A character takes at most 3 bytes when written.
    int bytes =
        96
            + 3 * person().length()
            + cells.heapBytes()
            + (following == null ? 0 : following.heapBytes());
    for (int i = 0; i < labels().size(); i++) {
      bytes += 48 + 3 * labels().get(i).length();
    }
    return bytes;
  }

  /// Serializes this reading, using at most [#heapBytes] bytes.
  ///
  /// The layout is the label count, stretch, person and labels, followed by the time, line and
  /// cells. A last byte of 1 or 0 says whether the `following` block comes next.
  ///
  /// @param previous the previously written reading. If it has the same series and stretch, the
  ///   first four items are replaced by `SAME_SERIES`
  void write(ByteBuffer out, @Nullable Reading previous) {
    if (previous != null && stretch == previous.stretch && series.equals(previous.series)) {
      out.putShort(SAME_SERIES);
    } else {
      out.putShort((short) labels().size()).putInt(stretch);
      Cells.writeText(out, person());
      labels().forEach(label -> Cells.writeText(out, label));
    }
    cells.write(out.putLong(micros).putLong(line));
    out.put((byte) (following == null ? 0 : 1));
    if (following != null) {
      following.write(out);
    }
  }

  /// Reads what [#write] wrote, given the reading that came before it.
  static Reading read(ByteBuffer in, @Nullable Reading previous) {
    int labelCount = in.getShort();
    if (previous != null && labelCount == SAME_SERIES) {
      return new Reading(
          previous.series,
          previous.stretch,
          in.getLong(),
          in.getLong(),
          Cells.read(in),
          in.get() == 0 ? null : EvenRows.read(in));
    }
    int stretch = in.getInt();
    var series = new Series(Cells.readText(in), new ArrayList<>(labelCount));
    while (series.labels().size() < labelCount) {
      series.labels().add(Cells.readText(in));
    }
    return new Reading(
        series,
        stretch,
        in.getLong(),
        in.getLong(),
        Cells.read(in),
        in.get() == 0 ? null : EvenRows.read(in));
  }
}
