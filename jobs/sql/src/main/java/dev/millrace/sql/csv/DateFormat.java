package dev.millrace.sql.csv;

import dev.millrace.tables.DateText;
import dev.millrace.tables.TimeFormat;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes how the dates of one column are read.
///
/// @param order whether the day, month or year comes first in a date such as `03/04/05`
/// @param firstYear the first of the hundred years that two-digit years stand for
/// @param keepsOffsets false if each time is read as the local time that it shows
record DateFormat(TimeFormat order, int firstYear, boolean keepsOffsets) {
  static final DateFormat ISO =
      new DateFormat(TimeFormat.YEAR_FIRST, 1969, /* keepsOffsets= */ true);

  /// Converts a date, with its time of day if it has one, to DuckDB's syntax. Returns null if it is
  /// not valid in this format.
  @Nullable String normalize(String cell) {
    if (keepsOffsets && Cells.typeOfCommonDate(cell) != CellType.UNKNOWN) {
      return cell;
    }
    DateText date = DateText.parse(cell);
    long micros = date == null ? DateText.NONE : withCentury(date).epochMicrosIn(order);
    if (date == null || micros == DateText.NONE) {
      return null;
    }
    LocalDateTime local = LocalDate.EPOCH.atStartOfDay().plus(micros, ChronoUnit.MICROS);
    return date.timed()
        ? DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local)
            + (keepsOffsets ? date.offset().map(ZoneOffset::getId).orElse("") : "")
        : local.toLocalDate().toString();
  }

  /// Returns the year that a two-digit year stands for.
  int fullYear(int twoDigits) {
    return firstYear + Math.floorMod(twoDigits - firstYear, 100);
  }

  private DateText withCentury(DateText date) {
    int at = date.fixedOrder().orElse(order) == TimeFormat.YEAR_FIRST ? 0 : 2;
    if (date.numbers().get(at) >= 100 || firstYear == ISO.firstYear) {
      return date;
    }
    List<Integer> numbers = new ArrayList<>(date.numbers());
    numbers.set(at, fullYear(numbers.get(at)));
    return new DateText(
        numbers, date.fixedOrder(), date.timed(), date.microsOfDay(), date.offset());
  }
}
