package dev.millrace.analysis.template;

import dev.millrace.tables.Numbers;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The contents of a table cell that has a number, optionally followed by a well-known unit, as in
/// `97%`.
///
/// @param number the number as written, with either a decimal point or a decimal comma
/// @param unit the unit as written, or an empty string
public record Quantity(String number, String unit) {
  private static final Pattern FLAGGED =
      Pattern.compile(
          "[*!?~↑↓]{0,3} ?([\\d.,]{1,20}) ?(?:[*!?^↑↓]{1,3}|\\(?(?:HH?|LL?|[*!]|[Hh]igh|[Ll]ow)\\)?)?");
  private static final Pattern WITH_UNIT = Pattern.compile("([-+]?[\\d.,]{1,20}) ?(\\D.{0,20})");

  /// What a device writes for a value beyond its scale, such as `<70`.
  ///
  /// @param side -1 for a value under the number, and 1 for one over it
  public record Bound(int side, double value) {
    private static final Pattern TEXT =
        Pattern.compile(
            "(?i)(?:(<=?|≤|≦|under|below|less than)|>=?|≥|≧|over|above|(?:more|greater) than) ?(\\d.{0,30})");

    public static Optional<Bound> of(String cell) {
      Matcher match = TEXT.matcher(cell);
      return match.matches()
          ? Quantity.of(match.group(2))
              .map(number -> new Bound(match.group(1) == null ? 1 : -1, number.value()))
          : Optional.empty();
    }
  }

  /// Parses a cell whose number is flagged as abnormal or doubtful, such as `78*` or `39.8 (H)`.
  public static Optional<Quantity> parseFlagged(String cell) {
    Matcher match = FLAGGED.matcher(cell);
    return match.matches() && Numbers.isNumber(match.group(1))
        ? Optional.of(new Quantity(match.group(1), ""))
        : Optional.empty();
  }

  public static Optional<Quantity> of(String cell) {
    if (Numbers.isNumber(cell)) {
      return Optional.of(new Quantity(cell, ""));
    }
    Matcher match = WITH_UNIT.matcher(cell);
    return cell.indexOf(':') < 0
            && match.matches()
            && Numbers.isNumber(match.group(1))
            && Units.canonical(match.group(2)).isPresent()
        ? Optional.of(new Quantity(match.group(1), match.group(2)))
        : Optional.empty();
  }

  /// Returns the number, treating a comma or point as the decimal mark.
  public double value() {
    return Numbers.parse(number.replace(',', '.'), '.');
  }
}
