package dev.millrace.sql.csv;

import dev.millrace.tables.DateText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalTime;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognizes numbers, dates and times in individual CSV cells, and converts them to the syntax of
/// DuckDB, the engine that runs SQL queries. No method has side effects.
final class Cells {
  /// The strings that mean NULL in a column that is not text.
  static final List<String> NULL_MARKERS =
      List.of("NA", "N/A", "n/a", "#N/A", "NULL", "null", "NaN", "nan", "None", "\\N", "-", "--");

  /// Patterns for the ISO forms that DuckDB reads without conversion. They are evaluated by both
  /// Java and DuckDB.
  static final String ISO_DATE = "\\d{4}-\\d\\d-\\d\\d";

  static final String ISO_TIME = "(?:[01]?\\d|2[0-3]):[0-5]\\d(?::[0-5]\\d(?:\\.\\d{1,6})?)?";
  static final String ISO_TIMESTAMP = ISO_DATE + "[T ]" + ISO_TIME;
  static final String ISO_ZONE = "(?:Z|[-+]\\d\\d(?::?\\d\\d)?)";

  /// A DOUBLE holds every integer with up to this many digits exactly.
  private static final int DOUBLE_DIGITS = 15;

  /// A cell that is longer than this is never given a numeric type.
  private static final int MAX_CHARS = 64;

  private static final Pattern WITH_POINT = numbers("\\.", ",");
  private static final Pattern WITH_COMMA = numbers(",", ".");
  private static final Pattern INFINITE = Pattern.compile("[-+]?(?:[Ii]nf|Infinity)");
  private static final Pattern TIME = Pattern.compile(ISO_TIME + "(?: ?[aApP][mM])?");
  private static final Pattern ISO =
      Pattern.compile(ISO_DATE + "|" + ISO_TIMESTAMP + ISO_ZONE + "?");

  private Cells() {}

  /// Builds the pattern for numbers with the given decimal mark. It accepts an exponent and
  /// consistent groups of three digits, as in `1,234.5` or `1 234.5`, but not a leading zero as in
  /// `007`.
  ///
  /// @param group the thousands separator that is allowed besides spaces and apostrophes
  private static Pattern numbers(String decimalMark, String group) {
    // The parts are a sign, a lookahead that requires a digit, the integer part, the fraction and
    // the exponent. Group 1 is the first thousands separator, which all later ones must repeat.
    return Pattern.compile(
        "[-+−]?(?="
            + decimalMark
            + "?\\d)(?:0|[1-9]\\d*|[1-9]\\d{0,2}([ '’"
            + group
            + "])\\d{3}(?:\\1\\d{3})*)?(?:"
            + decimalMark
            + "\\d*)?(?:[eE][-+]?\\d{1,3})?");
  }

  static boolean isMissing(String cell) {
    // The tests of the length and first character only spare most cells the search of the list.
    return cell.isEmpty()
        || (cell.length() <= 4
            && !Character.isDigit(cell.charAt(0))
            && NULL_MARKERS.contains(cell));
  }

  /// Converts a cell to a number in DuckDB's syntax, or returns null if it is not a number. Digits
  /// with a leading zero are treated as a code, not as a number.
  static @Nullable String normalizeNumber(String cell, char decimalMark) {
    if (isPlainNumber(cell, decimalMark)) {
      return cell.replace(decimalMark, '.');
    }
    if (isInfinite(cell)) {
      return cell;
    }
    // If the decimal mark is `.`, a `,` can only be a thousands separator, and vice versa. It then
    // needs three digits after it. Checking that first rejects cells such as `1,5` without running
    // the regular expression.
    int group = cell.indexOf(decimalMark == '.' ? ',' : '.');
    boolean shortGroup = group >= 0 && cell.length() - group <= 3;
    if (shortGroup
        || cell.length() > MAX_CHARS
        || !(decimalMark == '.' ? WITH_POINT : WITH_COMMA).matcher(cell).matches()) {
      return null;
    }
    return cell.replace(decimalMark == '.' ? "," : ".", "")
        .replaceAll("[ '’]", "")
        .replace(decimalMark, '.')
        .replace('−', '-');
  }

  /// Whether the cell is infinity, as R, Python or Java write it.
  static boolean isInfinite(String cell) {
    // The first two tests are a shortcut. Ordinary numbers end in a digit, and skip the pattern.
    return cell.length() > 2
        && cell.charAt(cell.length() - 1) > '9'
        && INFINITE.matcher(cell).matches();
  }

  /// A fast path that recognizes most numbers without a regular expression.
  static boolean isPlainNumber(String cell, char decimalMark) {
    int first = cell.startsWith("-") ? 1 : 0;
    int point = cell.indexOf(decimalMark);
    for (int i = first; i < cell.length(); i++) {
      if (i != point && (cell.charAt(i) < '0' || cell.charAt(i) > '9')) {
        return false;
      }
    }
    // The integer part needs at least one digit, and no leading zero: `0.5` passes, but `05` fails.
    int digits = (point < 0 ? cell.length() : point) - first;
    return digits == 1 || (digits > 1 && cell.charAt(first) != '0');
  }

  /// Returns the type of a value from [#normalizeNumber]. A number that no numeric type can hold
  /// remains text.
  static CellType typeOfNumber(@Nullable String number) {
    if (number == null || number.length() > MAX_CHARS) {
      return CellType.VARCHAR;
    }
    if (isInfinite(number)) {
      return CellType.DOUBLE;
    }
    if (number.indexOf('e') >= 0 || number.indexOf('E') >= 0) {
      return Double.isFinite(Double.parseDouble(number)) ? CellType.DOUBLE : CellType.VARCHAR;
    }
    if (number.indexOf('.') >= 0) {
      return CellType.DOUBLE;
    }
    // An integer with fewer than 19 digits always fits into 64 bits, so it needn't be parsed.
    return number.length() < 19 || new BigInteger(number).bitLength() < Long.SIZE
        ? CellType.BIGINT
        : CellType.VARCHAR;
  }

  /// Whether a BIGINT can be converted to DOUBLE without losing information. That is the case if a
  /// DOUBLE holds the number exactly, or prints as the same digits. The second case covers programs
  /// that write a large DOUBLE as its shortest digits, padded with zeros.
  static boolean fitsDouble(String integer) {
    if (integer.length() <= DOUBLE_DIGITS) {
      return true;
    }
    var exact = new BigDecimal(integer);
    return exact.compareTo(new BigDecimal(exact.doubleValue())) == 0
        || exact.compareTo(BigDecimal.valueOf(exact.doubleValue())) == 0;
  }

  static boolean isBoolean(String cell) {
    return cell.equalsIgnoreCase("true") || cell.equalsIgnoreCase("false");
  }

  static boolean isTime(String cell) {
    return TIME.matcher(cell).matches();
  }

  /// Converts a time such as `1:30 pm` to `13:30`. `timeOfDay` returns microseconds since midnight.
  static String normalizeTime(String cell) {
    return LocalTime.ofNanoOfDay(DateText.timeOfDay(cell) * 1000).toString();
  }

  static boolean isIso(String date) {
    return ISO.matcher(date).matches();
  }

  /// A fast path that recognizes the most common date formats, `2027-03-15` and
  /// `2027-03-15T22:00:00` with an optional fraction and `Z`. Returns UNKNOWN for all other cells.
  static CellType typeOfCommonDate(String cell) {
    boolean day = cell.length() == "2027-03-15".length();
    if (DateText.parseIso(day ? cell + "T00:00:00" : cell) == DateText.NONE) {
      return CellType.UNKNOWN;
    }
    return day ? CellType.DATE : cell.endsWith("Z") ? CellType.TIMESTAMPTZ : CellType.TIMESTAMP;
  }
}
