package dev.millrace.sql.csv;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A number as a spreadsheet displays it or a person types it, such as `$1,200.00`, `($20.00)`,
/// `12%`, `70 kg`, `9.5 ± 1`, `25:30` or `007`.
///
/// @param number the sign and the digits, with the decimal mark and grouping as written
/// @param currency the currency, or an empty string
/// @param suffix any other text after the digits, such as `kg`, `%` or `CR`, or an empty string
record Amount(String number, String currency, String suffix) {
  /// The suffix of a duration such as `25:30`, which counts its last part: 1530.
  static final String DURATION = ":";

  private static final int MAX_CHARS = 40;
  private static final int MAX_CURRENCY_CHARS = 3;

  /// A currency. Letters alone usually need a space before the digits, so that the codes `R50.9`
  /// and `CAD123` don't match.
  private static final Pattern CURRENCY =
      Pattern.compile(
          "[A-Z]{0,2}[\\p{Sc}円元원]|EUR|USD|GBP|CHF|(?:[Kk]r|S?Fr|Rs|Rp)\\.|(?:[Kk]r|Rs|Rp|RM|R|zł|Kč|Ft"
              + "|AED|ARS|AUD|BRL|CAD|CLP|CNY|COP|CZK|DKK|EGP|HKD|HUF|IDR|ILS|INR|ISK|JPY|KES|KRW|MXN|MYR"
              + "|NGN|NOK|NZD|PHP|PKR|PLN|RMB|RON|RUB|SAR|SEK|SGD|THB|TRY|TWD|UAH|VND|ZAR)(?: |$)");

  /// A unit after the digits. A single letter without a space must be a common unit, so that the
  /// label `3b` doesn't match. Only a ratio such as `x10^9/L` may contain digits.
  private static final String UNIT =
      " ?[%‰\\p{Sc}]| [\\p{L}°/²³]{1,9}\\.?|[\\p{L}°/]{2,6}|[ghklmsBCFKLM°円元원]"
          + "|(?: ?[\\p{L}×]| 10[*^])[\\p{L}\\d^*]*/[\\p{L}\\d./²³]+";

  /// An uncertainty, as in `9.5 ± 1`.
  private static final String TOLERANCE = " ?(?:±|\\+/?-) ?[\\d.,]+";

  /// A laboratory's mark on an abnormal value, or further figures in brackets, as in `12 (40%)`.
  private static final String REMARK = " ?\\([HL]{1,2}\\)| ?\\*| ?[(\\[][-±\\d][^()\\[\\]]*[)\\]]";

  /// Digits that are grouped as in India, such as `1,24,000.50`.
  private static final Pattern LAKHS = Pattern.compile("\\d\\d?(?:,\\d\\d)+,\\d{3}(?:\\.\\d+)?");

  /// An ordinal ending, as in `1st`, is not a unit, and neither is a place, as in `1 North`.
  private static final Pattern FORM =
      Pattern.compile(
          "(?<sign>[-+−(])? ?(?:(?<before>"
              + CURRENCY
              + ") *(?<innerSign>[-−(])?)?(?<digits>[.,]?\\d(?:[\\d.,'’]| (?=\\d))*(?:[eE][-+]?\\d+)?)(?:"
              + TOLERANCE
              + ")?(?!(?:st|nd|rd|th)$| ?(?iu:north|south|east|west|nord|süd|sud|ost|est|ouest|norte|sur|main|central"
              + "|ward|floor|wing|[a-z]?[ic]cu|\\w{2,}(?:str\\.?|straße|weg))$)(?<after>"
              + UNIT
              + ")?(?:"
              + REMARK
              + ")?(?<end>[-)])?");

  /// The groups are the sign, two or three parts, and a fraction.
  private static final Pattern CLOCK =
      Pattern.compile("(-?)(\\d+(?::[0-5]\\d){1,2})([.,]\\d{1,2}|\\.\\d+)?");

  /// Matches the zero of Excel's accounting format, such as `$ -`.
  private static final Pattern ZERO = Pattern.compile("\\p{Sc} *-|- *\\p{Sc}");

  /// The powers of ten that suffixes stand for. A lower-case `m` counts only after a currency.
  private static final Map<String, Integer> POWERS =
      Map.of(
          "[kK]|(?i:tsd|thousands?|tausend|teur)", 3,
          "(?i:lakhs?|lacs?)", 5,
          "MM?|(?i:mn|mio|mln|mill(?:ion(?:s|en)?)?)", 6,
          "(?i:crores?)", 7,
          "B|(?i:bn|mrd|billions?)", 9);

  /// Parses a trimmed cell, or returns null if it isn't an amount.
  static @Nullable Amount parse(String cell) {
    if (!mayBegin(cell) || cell.length() > MAX_CHARS) {
      return null;
    }
    Matcher parts = FORM.matcher(cell);
    if (!parts.matches()) {
      return ZERO.matcher(cell).matches() ? new Amount("0", "", "") : duration(cell);
    }
    String signs = group(parts, "sign") + group(parts, "innerSign") + group(parts, "end");
    String digits = group(parts, "digits").replaceFirst("^0+(?=\\d)", "");
    digits = LAKHS.matcher(digits).matches() ? digits.replace(",", "") : digits;
    String before = group(parts, "before").strip();
    String after = group(parts, "after").strip();
    if (!signs.matches("[-+−]?|\\(\\)")
        || (before.isEmpty() && group(parts, "after").equals("B"))
        || (Cells.normalizeNumber(digits, '.') == null
            && Cells.normalizeNumber(digits, ',') == null)) {
      return null;
    }
    String number = (signs.isEmpty() || signs.equals("+") ? "" : "-") + digits;
    return CURRENCY.matcher(after).matches()
        ? new Amount(number, before + after, "")
        : new Amount(number, before, after);
  }

  private static @Nullable Amount duration(String cell) {
    Matcher parts = CLOCK.matcher(cell);
    if (!parts.matches()) {
      return null;
    }
    BigInteger count = BigInteger.ZERO;
    for (String part : parts.group(2).split(":", -1)) {
      count = count.multiply(BigInteger.valueOf(60)).add(new BigInteger(part));
    }
    // The exponent keeps a fraction of three digits from being taken for a group of thousands.
    String fraction = parts.group(3) == null ? "" : parts.group(3) + "e0";
    return new Amount(parts.group(1) + count + fraction, "", DURATION);
  }

  /// Whether the suffix is a bookkeeper's mark for a credit or a debit.
  boolean hasSide() {
    return suffix.matches("(?i)(?:cr|d[rb])\\.?");
  }

  /// The power of ten that the suffix may stand for, such as 3 for `k`, or 0.
  int power() {
    String word = suffix.equals("m") && !currency.isEmpty() ? "M" : suffix.replace(".", "");
    return POWERS.entrySet().stream()
        .filter(it -> word.matches(it.getKey()))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  /// The suffix in a form that ignores a plural, so that `1 day` and `2 Days` have the same unit.
  String unitKey() {
    return suffix.length() < 3 || suffix.contains("/")
        ? suffix
        : suffix.toLowerCase(Locale.ROOT).replaceFirst("(?<=...)[se]?\\.?$", "");
  }

  /// Applies the user's answer about suffixes. The result keeps a suffix that it doesn't explain.
  Amount resolved(String answer) {
    if (answer.equals("multiply") && power() > 0 && !number.matches(".*[eE].*")) {
      return new Amount(number + "e" + power(), currency, "");
    }
    if (answer.endsWith("-negative") && hasSide()) {
      boolean negative = answer.regionMatches(/* ignoreCase= */ true, 0, suffix, 0, 1);
      return new Amount(negative ? ("-" + number).replace("--", "") : number, currency, "");
    }
    return answer.equals("drop") ? new Amount(number, currency, "") : this;
  }

  /// A quick test that spares ordinary words the regular expression.
  static boolean mayBegin(String cell) {
    if (cell.isEmpty() || !Character.isLetter(cell.charAt(0))) {
      return !cell.isEmpty();
    }
    for (int i = 1; i < Math.min(cell.length(), MAX_CURRENCY_CHARS + 1); i++) {
      if (!Character.isLetter(cell.charAt(i))) {
        return CURRENCY.matcher(cell).lookingAt();
      }
    }
    return false;
  }

  private static String group(Matcher parts, String name) {
    return Objects.requireNonNullElse(parts.group(name), "");
  }
}
