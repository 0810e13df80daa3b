package dev.millrace.console.sql;

import dev.millrace.sql.Column;
import dev.millrace.sql.ResultTable;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A query result, prepared for a chart with one line per group of rows. Each group has at most one
/// row for any time. For example, the columns `day, ward, patients` give a group for each ward.
///
/// @param time the index of the column of times
/// @param labels the indexes of the columns that identify a group; empty for a single group
/// @param groups the rows by the values of those columns, and then by time
record TimeSeries(
    int time, List<Integer> labels, Map<List<String>, NavigableMap<Long, List<String>>> groups) {
  /// Names of integer columns that count time, such as `day`, `study_week` or `year(born)`.
  private static final Pattern TIME_UNIT =
      Pattern.compile("(?i)(.*_)?(year|month|week|day|hour|minute)(\\(.*)?");

  /// Finds the result's time column and splits the rows into groups. Returns empty if there is no
  /// time column, or if rows with the same time can't be told apart by other columns.
  static Optional<TimeSeries> of(ResultTable table) {
    List<Column> columns = table.columns();
    // Prefer a column with a date or timestamp type to one that only looks like times.
    return IntStream.range(0, columns.size())
        .filter(i -> columns.get(i).type().matches("DATE|TIMESTAMP[A-Z_ ]*"))
        .boxed()
        .findFirst()
        .or(() ->
            IntStream.range(0, columns.size())
                .filter(i -> holdsTimes(table, i))
                .boxed()
                .findFirst())
        .flatMap(time -> of(table, time));
  }

  /// Chooses the label columns, adding one at a time until no group has two rows with the same
  /// time. Non-numeric columns are tried first, and then integer columns such as a bed number. The
  /// last numeric column is never a label, because it holds the values.
  private static Optional<TimeSeries> of(ResultTable table, int time) {
    List<Column> columns = table.columns();
    int valueColumn =
        IntStream.range(0, columns.size())
            .filter(i -> i != time && columns.get(i).numeric())
            .max()
            .orElse(0);
    List<Integer> candidates = new ArrayList<>();
    IntStream.range(0, columns.size())
        .filter(i -> i != time && !columns.get(i).numeric())
        .forEach(candidates::add);
    int textColumnCount = candidates.size();
    IntStream.range(0, valueColumn)
        .filter(i -> i != time && isInteger(columns.get(i)))
        .forEach(candidates::add);

    Optional<TimeSeries> single = split(table, time, List.of());
    if (single.isPresent()) {
      // No time occurs twice, but there may still be groups, such as two patients who were measured
      // on different days. Split by the first text column if that gives every group several rows.
      return split(table, time, candidates.subList(0, Math.min(1, textColumnCount)))
          .filter(it -> it.groups.values().stream().allMatch(rows -> rows.size() > 1))
          .or(() -> single);
    }
    // Use the fewest candidates that make the times unique. If every group is then a single row,
    // there is no line to draw.
    return IntStream.rangeClosed(1, candidates.size())
        .mapToObj(count -> split(table, time, candidates.subList(0, count)))
        .flatMap(Optional::stream)
        .findFirst()
        .filter(it -> it.groups.values().stream().anyMatch(rows -> rows.size() > 1));
  }

  /// Groups the rows by their values in the `labels` columns, skipping rows without a time. Returns
  /// empty if a group has two rows with the same time, or if no row has a time.
  private static Optional<TimeSeries> split(ResultTable table, int time, List<Integer> labels) {
    Map<List<String>, NavigableMap<Long, List<String>>> groups = new LinkedHashMap<>();
    for (List<String> row : table.rows()) {
      Optional<Long> position = position(table.columns().get(time), row.get(time));
      if (position.isPresent()) {
        var group =
            groups.computeIfAbsent(labels.stream().map(row::get).toList(), _ -> new TreeMap<>());
        if (group.put(position.get(), row) != null) {
          return Optional.empty();
        }
      }
    }
    return groups.isEmpty()
        ? Optional.empty()
        : Optional.of(new TimeSeries(time, List.copyOf(labels), groups));
  }

  /// Whether a column holds dates as text, as `strftime` returns them, or numbered days or weeks.
  private static boolean holdsTimes(ResultTable table, int index) {
    Column column = table.columns().get(index);
    if (column.numeric()) {
      return isInteger(column) && TIME_UNIT.matcher(column.name()).matches();
    }
    List<String> cells =
        table.rows().stream().map(row -> row.get(index)).filter(it -> !it.isEmpty()).toList();
    return !cells.isEmpty() && cells.stream().allMatch(it -> position(column, it).isPresent());
  }

  private static boolean isInteger(Column column) {
    return column.numeric() && column.type().contains("INT");
  }

  /// Returns a cell's position on the time axis: the number itself for a numeric column, and
  /// otherwise epoch milliseconds. It is empty for anything else, such as NULL or infinity.
  private static Optional<Long> position(Column column, String cell) {
    if (column.numeric()) {
      return cell.matches("-?\\d{1,18}") ? Optional.of(Long.parseLong(cell)) : Optional.empty();
    }
    // Complete the text to an ISO date and time: `2026-03` becomes `2026-03-01T00:00`. A time
    // without an offset counts as UTC.
    String date = cell.matches("\\d{4}-\\d\\d") ? cell + "-01" : cell.replace(' ', 'T');
    String iso = date.contains("T") ? date : date + "T00:00";
    try {
      OffsetDateTime time =
          iso.matches(".*T.*[-+Z].*")
              ? OffsetDateTime.parse(iso)
              : LocalDateTime.parse(iso).atOffset(ZoneOffset.UTC);
      return Optional.of(time.toInstant().toEpochMilli());
    } catch (DateTimeParseException | ArithmeticException _) {
      return Optional.empty();
    }
  }
}
