package dev.millrace.sql.csv;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import dev.millrace.sql.Answers;
import dev.millrace.sql.Answers.Question;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognizes a spreadsheet's date numbers, which count days since 30 December 1899: 45366.5 is
/// noon on 15 March 2024. A cell holds one if it has lost its date format. An instance tracks
/// whether all numbers in one column are in the range of such dates. Not thread-safe.
@JsonAutoDetect(fieldVisibility = Visibility.ANY) // A `ColumnarCopy` stores the fields.
final class DateNumbers {
  private static final LocalDateTime DAY_ZERO = LocalDate.of(1899, 12, 30).atStartOfDay();

  /// 1 March 1900. Spreadsheets disagree about earlier days.
  private static final int MIN_DAY = 61;

  /// The end of 2099.
  private static final int MAX_DAY = 73_050;

  /// Matches the names that promise a date, after their words have been separated by spaces.
  private static final Pattern DATE_NAME =
      Pattern.compile(
          "(?<!to )\\b(?:(?:birth|start|end)?date|datetime|\\w*datum|fecha|dob|born|birthday)\\b");

  /// Matches the names that may also belong to a count or a duration.
  private static final Pattern POSSIBLE_DATE_NAME =
      Pattern.compile(
          "day|when|visit|seen|admitted|discharged|created|updated|modified|recorded|timestamp|.* (?:at|on|dt)");

  private int smallest = Integer.MAX_VALUE;
  private int largest;

  /// Records a number. Once one is out of range, further calls cost nothing.
  void add(String number) {
    if (largest <= MAX_DAY && smallest >= MIN_DAY) {
      int day = wholeDays(number);
      smallest = Math.min(smallest, day);
      largest = Math.max(largest, day);
    }
  }

  /// Whether all numbers could be dates, at least one of them after 1927.
  boolean arePlausible() {
    return smallest >= MIN_DAY && largest >= 10_000 && largest <= MAX_DAY;
  }

  /// Whether the column's name says that these numbers are dates. A name that could mean something
  /// else counts only if all of them lie between 1982 and 2050.
  boolean areDatesAccordingTo(String column) {
    if (!arePlausible()) {
      return false;
    }
    String words =
        column
            .replaceAll("(?<=\\p{Ll})(?=\\p{Lu})|[^\\p{L}]+", " ")
            .strip()
            .toLowerCase(Locale.ROOT);
    return (DATE_NAME.matcher(words).find() && !words.matches(".*\\b(?:id|key|days)\\b.*"))
        || (smallest >= 30_000 && largest <= 55_000 && POSSIBLE_DATE_NAME.matcher(words).matches());
  }

  /// Returns the digits before the decimal mark, or 0 if the text has a sign or is too long.
  private static int wholeDays(String number) {
    int days = 0;
    for (int i = 0;
        i < number.length() && number.charAt(i) != '.' && number.charAt(i) != ',';
        i++) {
      char digit = number.charAt(i);
      if (digit < '0' || digit > '9' || days > MAX_DAY) {
        return 0;
      }
      days = days * 10 + digit - '0';
    }
    return days;
  }

  /// Converts a date number to an ISO date, or to a timestamp in whole seconds if it has a
  /// fraction. Returns null for any other text.
  static @Nullable String toIso(String cell) {
    int day = wholeDays(cell);
    String number = cell.replace(',', '.');
    if (day < MIN_DAY || day > MAX_DAY || !Cells.isPlainNumber(number, '.')) {
      return null;
    }
    long seconds = Math.round((Double.parseDouble(number) - day) * TimeUnit.DAYS.toSeconds(1));
    LocalDateTime time = DAY_ZERO.plusDays(day).plusSeconds(seconds);
    return seconds == 0
        ? time.toLocalDate().toString()
        : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
  }

  /// Describes a cell that may be a date number.
  static String describe(MixedColumn.Cell cell) {
    return "%s, which may be a spreadsheet's number for the date %s"
        .formatted(cell.describe(), toIso(cell.value()));
  }

  static String answers(String column) {
    return "%s (convert them to dates) or %s (keep the numbers)"
        .formatted(
            Answers.forColumn(Question.COLUMN, column, "date"),
            Answers.forColumn(Question.COLUMN, column, "number"));
  }
}
