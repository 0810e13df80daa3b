package dev.millrace.analysis.layout;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Records which columns of a table hold the time, the person and the measurement. Columns are
/// given by index.
///
/// @param key the additional columns that distinguish two measurements
/// @param channel the column that names the measurement; -1 unless the table has one row per
///   measurement
/// @param value the column of measured values in such a table
/// @param unit the column of units in such a table; -1 if there is none
public record Header(
    List<String> names,
    TimeColumns time,
    List<Integer> person,
    List<Integer> key,
    int channel,
    int value,
    int unit) {
  /// The name and unit of a measurement, as written in a table that has one row per measurement.
  public record Item(String name, String unit) {}

  /// Whether the table is in wide format, with one column for each vital sign.
  public boolean isWide() {
    return channel < 0;
  }

  public Item item(List<String> cells) {
    return new Item(cells.get(channel), unit < 0 ? "" : cells.get(unit));
  }

  Header withKey(int column) {
    return new Header(
        names,
        time,
        person,
        Stream.concat(key.stream(), Stream.of(column)).toList(),
        channel,
        value,
        unit);
  }

  /// The columns that are neither time, person, key, channel, value nor unit.
  List<Integer> unassignedColumns() {
    return IntStream.range(0, names.size())
        .boxed()
        .filter(i ->
            Stream.of(time.columns(), person, key, List.of(channel, value, unit))
                .noneMatch(role -> role.contains(i)))
        .toList();
  }

  /// Returns the cells that identify a row's time series: its person, key and channel.
  List<String> seriesKey(List<String> cells) {
    return Stream.of(person, key, List.of(channel))
        .flatMap(List::stream)
        .filter(i -> i >= 0)
        .map(cells::get)
        .toList();
  }
}
