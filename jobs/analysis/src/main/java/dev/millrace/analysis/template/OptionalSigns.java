package dev.millrace.analysis.template;

import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// The rules for additional vital signs, such as EtCO2 and glucose, that the standard analysis
/// template doesn't check. `docs/design/analysis.md` has the sources of their limits.
public final class OptionalSigns {
  /// The name of a template's column that holds the intervals between heartbeats.
  public static final String INTERVALS = "IBI";

  static final Template LIMITS = TemplateJson.parse(BuiltIn.resource("optional.json"));

  /// Another common unit for a vital sign.
  ///
  /// @param size the size of this unit, expressed in the `usual` unit
  /// @param assumedUnder a column without a unit is assumed to use this unit if most of its values
  ///   are below this
  private record OtherUnit(
      String sign, String usual, String unit, double size, double assumedUnder) {}

  private static final List<OtherUnit> OTHER_UNITS =
      List.of(
          new OtherUnit("EtCO2", "mmHg", "kPa", 7.5, 10),
          new OtherUnit("EtCO2", "mmHg", "%", 7.6, 0),
          new OtherUnit("Glucose", "mg/dL", "mmol/L", 18, 30));

  private OptionalSigns() {}

  /// Returns the rules to add to a template when the user maps a column to one of these signs, with
  /// `--answer columns.NAME=SIGN`.
  static Optional<Column> findByName(String vitalSign) {
    return vitalSign.equals(Template.BEATS) || vitalSign.equalsIgnoreCase(INTERVALS)
        ? Optional.of(Column.plain(INTERVALS, Optional.empty(), Column.Type.NUMBER))
        : LIMITS.findByNameOrAlias(vitalSign);
  }

  /// Returns the optional sign that a column's name mentions, such as `Glucose` for `glucose_mmol`.
  public static Optional<String> suggestedFor(String nameInFile) {
    return Stream.concat(Stream.of(nameInFile), Stream.of(nameInFile.split("[^\\p{L}\\d]+", -1)))
        .flatMap(word -> LIMITS.findByNameOrAlias(word).stream())
        .map(Column::name)
        .findFirst();
  }

  /// Returns a vital sign's rules with the limits converted to the file's unit, or empty if the
  /// file doesn't use one of the known alternative units.
  ///
  /// @param unit the file's unit, as [Units#canonical] spells it
  /// @param mostlyBetween tests whether most of the file's values are in a range
  public static Optional<Column> inOtherUnit(
      Column sign, Optional<String> unit, BiPredicate<Double, Double> mostlyBetween) {
    // Among this sign's alternative units, find the one that the file declares. If it declares
    // none, guess from its values. Then convert each limit, and round it to one decimal place.
    return OTHER_UNITS.stream()
        .filter(
            other -> other.sign.equals(sign.name()) && sign.unit().equals(Optional.of(other.usual)))
        .filter(other ->
            unit.map(Units.comparisonKey(other.unit)::equals)
                .orElseGet(() -> mostlyBetween.test(0.0, other.assumedUnder)))
        .findFirst()
        .map(other ->
            sign.withNameAndUnit(
                sign.name(),
                Optional.of(other.unit),
                limit -> Math.rint(10 * limit / other.size) / 10));
  }
}
