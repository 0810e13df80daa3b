package dev.millrace.analysis.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The rate of an evenly sampled table. Its times may be rounded, so that several samples have the
/// same one.
///
/// @param perSecond 0 when the table has no two times
/// @param stepMicros the usual distance between two different times
record SampleClock(double perSecond, long stepMicros) {
  /// Times are rounded when more than one in so many has rows with different values.
  private static final int RARE = 50;

  /// Consecutive rows with one time.
  private record Stamp(long micros, List<Rows.Line> rows) {}

  /// Measures the series with the most rows, without its gaps.
  static SampleClock of(Header header, List<Rows.Line> sample, TimeReader clock) {
    Map<String, List<Stamp>> series = new LinkedHashMap<>();
    for (Rows.Line row : sample) {
      String name = RowReader.series(header, row.cells());
      long micros = clock.read(header.timeOf(row.cells()), name, row.number());
      if (micros != TimeReader.NONE) {
        List<Stamp> stamps = series.computeIfAbsent(name, _ -> new ArrayList<>());
        if (stamps.isEmpty() || stamps.getLast().micros() != micros) {
          stamps.add(new Stamp(micros, new ArrayList<>()));
        }
        stamps.getLast().rows().add(row);
      }
    }
    return of(
        header,
        series.values().stream().max(Comparator.comparingInt(List::size)).orElse(List.of()));
  }

  private static SampleClock of(Header header, List<Stamp> stamps) {
    long[] steps =
        IntStream.range(1, stamps.size())
            .mapToLong(i -> stamps.get(i).micros() - stamps.get(i - 1).micros())
            .filter(step -> step > 0)
            .sorted()
            .toArray();
    if (steps.length == 0) {
      return new SampleClock(0, 0);
    }
    long median = steps[steps.length / 2];
    boolean rounded =
        stamps.stream().filter(stamp -> differs(header, stamp)).count() * RARE > stamps.size();
    long samples = 0;
    long micros = 0;
    // The first rounded time may have only some of its samples.
    for (int i = rounded && steps.length > 1 ? 1 : 0; i + 1 < stamps.size(); i++) {
      long step = stamps.get(i + 1).micros() - stamps.get(i).micros();
      if (step > 0 && step < 1.9 * median) {
        samples += rounded ? stamps.get(i).rows().size() : 1;
        micros += step;
      }
    }
    double rate = samples * 1e6 / Math.max(1, micros);
    return new SampleClock(
        Math.abs(rate - Math.rint(rate)) < 0.002 * rate ? Math.rint(rate) : rate, median);
  }

  private static boolean differs(Header header, Stamp stamp) {
    return stamp.rows().size() > 1
        && IntStream.range(0, header.headings().size())
            .filter(column -> values(stamp, column) > 1)
            .anyMatch(column -> !header.numbersRows(column));
  }

  private static long values(Stamp stamp, int column) {
    return stamp.rows().stream()
        .map(row -> row.cells().get(column))
        .filter(cell -> !cell.isEmpty())
        .distinct()
        .count();
  }

  /// The samples that fit into a time.
  double samples(long micros) {
    return (double) micros * perSecond / 1e6;
  }

  /// Whether samples are missing between two times. An export with a fixed number of digits rounds
  /// more as the time grows, so a longer step is no gap if it is a power of ten with its samples.
  ///
  /// @param usualMicros the last step that was no gap
  /// @param rows those with the earlier time
  boolean isGap(long micros, long usualMicros, long rows) {
    return samples(micros) > 1.5 * Math.max(1, samples(usualMicros))
        && !(samples(micros) <= 2 * rows + 1 && Long.toString(micros).matches("10+"));
  }
}
