package dev.millrace.sql.csv;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A number as a spreadsheet displays it or a person types it, such as `$1,200.00`, `($20.00)`,
/// `12%`, `70 kg` or `007`.
///
/// @param number the sign and the digits, with the decimal mark and grouping as written
/// @param unit the currency, unit or percent sign, or an empty string
record Amount(String number, String unit) {
  private static final int MAX_CHARS = 40;
  private static final int MAX_CURRENCY_CHARS = 3;

  // The following patterns are evaluated by both Java and DuckDB.

  /// A currency before the digits. Letters alone usually need a space after them, so that the codes
  /// `R50.9` and `CAD123` don't match.
  static final String CURRENCY =
      "[A-Z]{0,2}\\p{Sc}|EUR|USD|GBP|CHF|(?:[Kk]r|S?Fr|Rs|Rp)\\.|(?:[Kk]r|Rs|Rp|RM|R|zł|Kč|Ft"
          + "|AED|ARS|AUD|BRL|CAD|CLP|CNY|COP|CZK|DKK|EGP|HKD|HUF|IDR|ILS|INR|ISK|JPY|KES|KRW|MXN|MYR"
          + "|NGN|NOK|NZD|PHP|PKR|PLN|RMB|RON|RUB|SAR|SEK|SGD|THB|TRY|TWD|UAH|VND|ZAR) ";

  /// A unit after the digits. A single letter without a space must be a common unit, so that the
  /// label `3b` doesn't match. Only a ratio such as `x10^9/L` may contain digits.
  static final String UNIT =
      " ?[%‰\\p{Sc}]| [\\p{L}°/²³]{1,8}\\.?|[\\p{L}°/]{2,6}|[ghlmsCFL円元원]"
          + "|(?: ?[\\p{L}×]| 10[*^])[\\p{L}\\d^*]*/[\\p{L}\\d./²³]+";

  /// A laboratory's mark on an abnormal value.
  static final String FLAG = " ?\\([HL]{1,2}\\)| ?\\*";

  /// Digits that are grouped as in India, such as `1,24,000.50`.
  static final String IN_LAKHS = "\\d\\d?(?:,\\d\\d)+,\\d{3}(?:\\.\\d+)?";

  private static final Pattern LAKHS = Pattern.compile(IN_LAKHS);
  private static final Pattern BEGINS_WITH_CURRENCY = Pattern.compile(CURRENCY);

  /// An ordinal ending, as in `1st`, is not a unit.
  private static final Pattern FORM =
      Pattern.compile(
          "(?<sign>[-+−(])? ?(?:(?<before>"
              + CURRENCY
              + ") *(?<innerSign>[-−(])?)?(?<digits>[.,]?\\d(?:[\\d.,'’]| (?=\\d))*(?:[eE][-+]?\\d+)?)"
              + "(?!st|nd|rd|th)(?<after>"
              + UNIT
              + ")?(?:"
              + FLAG
              + ")?(?<end>[-)])?");

  /// Matches a sum such as `$1.2M`, which is not converted.
  private static final Pattern ABBREVIATED = Pattern.compile("-?\\p{Sc}[\\d.,]+[kKMB]");

  /// Matches the zero of Excel's accounting format, such as `$ -`.
  private static final Pattern ZERO = Pattern.compile("\\p{Sc} *-|- *\\p{Sc}");

  /// Parses a trimmed cell, or returns null if it isn't an amount.
  static @Nullable Amount parse(String cell) {
    if (!mayBegin(cell) || cell.length() > MAX_CHARS) {
      return null;
    }
    Matcher parts = FORM.matcher(cell);
    if (!parts.matches()) {
      return ZERO.matcher(cell).matches() ? new Amount("0", "") : null;
    }
    String signs = group(parts, "sign") + group(parts, "innerSign") + group(parts, "end");
    String digits = group(parts, "digits").replaceFirst("^0+(?=\\d)", "");
    digits = LAKHS.matcher(digits).matches() ? digits.replace(",", "") : digits;
    if (!signs.matches("[-+−]?|\\(\\)")
        || (Cells.normalizeNumber(digits, '.') == null
            && Cells.normalizeNumber(digits, ',') == null)) {
      return null;
    }
    return new Amount(
        (signs.isEmpty() || signs.equals("+") ? "" : "-") + digits,
        (group(parts, "before").strip() + group(parts, "after")).strip());
  }

  /// Whether a cell is an amount, a limit such as `<30`, or an abbreviated sum.
  static boolean isAmountOrLimit(String cell) {
    return Cells.isPlainNumber(cell, '.')
        || parse("<>≤≥~".indexOf(cell.charAt(0)) < 0 ? cell : cell.replaceFirst("^.=? ?", ""))
            != null
        || (cell.charAt(cell.length() - 1) > '9' && ABBREVIATED.matcher(cell).matches());
  }

  /// A quick test that spares ordinary words the regular expression.
  private static boolean mayBegin(String cell) {
    if (cell.isEmpty() || !Character.isLetter(cell.charAt(0))) {
      return !cell.isEmpty();
    }
    for (int i = 1; i < Math.min(cell.length(), MAX_CURRENCY_CHARS + 1); i++) {
      if (!Character.isLetter(cell.charAt(i))) {
        return BEGINS_WITH_CURRENCY.matcher(cell).lookingAt();
      }
    }
    return false;
  }

  private static String group(Matcher parts, String name) {
    return Objects.requireNonNullElse(parts.group(name), "");
  }
}
