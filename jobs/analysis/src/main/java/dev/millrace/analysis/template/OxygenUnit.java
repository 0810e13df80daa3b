package dev.millrace.analysis.template;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The unit in which a column states the oxygen that a patient is given. A partial pressure is
/// converted to the concentration that has this pressure at sea level.
public enum OxygenUnit {
  MILLILITRES("mL/min", "mlmin|^ml", 0.001),
  LITRES("L/min", "lmin|lpm|^l(?:it.*)?$", 1),
  MMHG("mmHg", "mmhg|torr", 100 / 760.0),
  KILOPASCALS("kPa", "kpa", 100 / 101.325),
  HECTOPASCALS("hPa", "hpa|mbar", 100 / 1013.25),
  /// A percentage, or a fraction if it is at most 1.
  CONCENTRATION("%", "percent|pct|fi[o0]2|fraction|conc|konz", 1),
  /// The column states no unit, so the magnitude of each number decides whether it is a flow or a
  /// concentration.
  UNKNOWN("", "", 1);

  /// Sensors read room air as slightly more or less than 21%. A concentration of `MIN_PERCENT` or
  /// less is not a real reading, and one below `MAX_AIR_PERCENT` counts as room air.
  private static final double MIN_PERCENT = 15;

  private static final double MAX_AIR_PERCENT = 22;
  private static final double MAX_LITRES = 100;

  private final String symbol;
  private final Pattern words;
  private final double factor;

  /// @param words matches the unit in a lower-case heading without spaces or punctuation. The empty
  ///   pattern of `UNKNOWN` matches anything, so that constant must come last
  /// @param factor converts an amount to litres per minute if it is a flow, or else to percent
  OxygenUnit(String symbol, String words, double factor) {
    this.symbol = symbol;
    this.words = Pattern.compile(words);
    this.factor = factor;
  }

  public static OxygenUnit of(Column column) {
    return of(column.name(), column.unit());
  }

  /// The unit that a column states, or else the one that its name implies.
  public static OxygenUnit of(String name, Optional<String> unit) {
    OxygenUnit stated = unit.map(OxygenUnit::mentionedIn).orElse(UNKNOWN);
    return stated == UNKNOWN ? mentionedIn(name) : stated;
  }

  private static OxygenUnit mentionedIn(String text) {
    String folded = Column.normalizeName(text.replace("%", "percent"));
    OxygenUnit first =
        Stream.of(values())
            .filter(unit -> unit.words.matcher(folded).find())
            .findFirst()
            .orElseThrow();
    // A heading such as "O2 (L/min or %)" allows both.
    return first.isFlow() && folded.contains("percent") ? UNKNOWN : first;
  }

  public Optional<String> symbol() {
    return Optional.of(symbol).filter(text -> !text.isEmpty());
  }

  public boolean isFlow() {
    return this == LITRES || this == MILLILITRES;
  }

  public boolean isPressure() {
    return this == MMHG || this == KILOPASCALS || this == HECTOPASCALS;
  }

  /// Converts a flow to litres per minute, and a concentration or a pressure to percent.
  public double convert(double amount) {
    return this == CONCENTRATION && amount <= 1 ? Math.rint(1000 * amount) / 10 : factor * amount;
  }

  /// Whether an amount is a plausible measurement. Other amounts are treated as device error codes.
  /// A flow, or an amount without a unit, may be 0 to 100 after conversion. A concentration must be
  /// 0, or above 15% and at most 100%. The same applies to a pressure, except that it may convert
  /// to as much as 110%.
  public boolean isPossible(double amount) {
    double converted = convert(amount);
    if (isFlow() || this == UNKNOWN) {
      return converted >= 0 && converted <= MAX_LITRES;
    }
    return amount == 0 || (converted > MIN_PERCENT && converted <= (isPressure() ? 110 : 100));
  }

  /// Whether an amount is more than room air. Without a unit, any positive amount is, except about
  /// 21 or 0.21, which is room air as a percentage or a fraction.
  public boolean isSupplemental(double amount) {
    if (this == UNKNOWN) {
      return amount > 0
          && !(amount > 20 && amount < MAX_AIR_PERCENT)
          && !(amount > 0.2 && amount < 0.22);
    }
    return isFlow() ? amount > 0 : convert(amount) >= MAX_AIR_PERCENT;
  }
}
