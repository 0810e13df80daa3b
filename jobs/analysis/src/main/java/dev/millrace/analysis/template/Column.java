package dev.millrace.analysis.template;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The part of an analysis [Template] that describes one table column or signal channel: its names,
/// its possible values (`min` to `max`) and its normal range (`low` to `high`). An impossible value
/// is a measurement error, whereas a period outside the normal range is reported as an *episode*.
///
/// @param aliases other names that the column has in files. Case, spaces and punctuation are
///   ignored
/// @param type defaults to a number
/// @param min the lowest possible value
/// @param outside what happens to a value outside `min` to `max`; by default, it is dropped
/// @param noSignal values that a monitor writes for a loose sensor, which are dropped
/// @param noSignalWith the columns that must confirm a `noSignal` value which is also a possible
///   reading. For example, a pulse of 0 may be real, so it is dropped only if one of these columns
///   has no signal either. If the list is empty, no confirmation is needed
/// @param low the lower limit of the normal range
/// @param high the upper limit of the normal range
/// @param required whether the analysis fails for a file without this column
/// @param news2 the parameter of NEWS2 (National Early Warning Score 2) that this column provides
public record Column(
    String name,
    List<String> aliases,
    Optional<String> unit,
    Optional<Type> type,
    Optional<Double> min,
    Optional<Double> max,
    Optional<Outside> outside,
    List<Double> noSignal,
    List<String> noSignalWith,
    Optional<Double> low,
    Optional<Double> high,
    Optional<Boolean> required,
    Optional<Parameter> news2) {
  public enum Type {
    NUMBER,
    TEXT
  }

  /// What happens to an impossible value. `FLAG` keeps it and reports it, `DROP` discards the
  /// value, and `REJECT` discards its whole row.
  public enum Outside {
    FLAG,
    DROP,
    REJECT
  }

  /// The seven parameters of NEWS2.
  public enum Parameter {
    RESPIRATION,
    SPO2,
    OXYGEN,
    SYSTOLIC,
    PULSE,
    CONSCIOUSNESS,
    TEMPERATURE
  }

  /// A column without rules.
  public static Column plain(String name, Optional<String> unit, Type type) {
    Optional<Double> none = Optional.empty();
    return new Column(
        name,
        /* aliases= */ List.of(),
        unit,
        Optional.of(type),
        /* min= */ none,
        /* max= */ none,
        /* outside= */ Optional.empty(),
        /* noSignal= */ List.of(),
        /* noSignalWith= */ List.of(),
        /* low= */ none,
        /* high= */ none,
        /* required= */ Optional.empty(),
        /* news2= */ Optional.empty());
  }

  /// Normalizes a name for comparison, by keeping only its letters and digits and converting them
  /// to lower case.
  public static String normalizeName(String name) {
    StringBuilder folded = new StringBuilder();
    Normalizer.normalize(name, Normalizer.Form.NFKC)
        .toLowerCase(Locale.ROOT)
        .codePoints()
        .filter(Character::isLetterOrDigit)
        .forEach(folded::appendCodePoint);
    return folded.toString();
  }

  /// Returns these rules under another name and unit.
  ///
  /// @param convert converts `min`, `max`, `low` and `high` to the other unit
  public Column withNameAndUnit(
      String otherName, Optional<String> otherUnit, UnaryOperator<Double> convert) {
    return new Column(
        otherName,
        aliases,
        otherUnit,
        type,
        min.map(convert),
        max.map(convert),
        outside,
        noSignal,
        noSignalWith,
        low.map(convert),
        high.map(convert),
        required,
        news2);
  }

  public Column withAliasesAndType(List<String> otherAliases, Optional<Type> otherType) {
    return new Column(
        name,
        otherAliases,
        unit,
        otherType,
        min,
        max,
        outside,
        noSignal,
        noSignalWith,
        low,
        high,
        required,
        news2);
  }

  /// Returns this column with one more value that means a loose sensor.
  public Column withNoSignal(double code) {
    return new Column(
        name,
        aliases,
        unit,
        type,
        min,
        max,
        outside,
        Stream.concat(noSignal.stream(), Stream.of(code)).toList(),
        noSignalWith,
        low,
        high,
        required,
        news2);
  }

  /// Returns this column with another normal range.
  Column withLimits(double otherLow, double otherHigh) {
    return withLimits(Optional.of(otherLow), Optional.of(otherHigh));
  }

  Column withLimits(Optional<Double> otherLow, Optional<Double> otherHigh) {
    return new Column(
        name,
        aliases,
        unit,
        type,
        min,
        max,
        outside,
        noSignal,
        noSignalWith,
        otherLow,
        otherHigh,
        required,
        news2);
  }

  /// Whether the column has a normal range. *Limits* means `low` and `high`, not `min` and `max`.
  public boolean hasLimits() {
    return low.isPresent() || high.isPresent();
  }

  public boolean isBeyondLimits(double value) {
    return (low.isPresent() && value < low.get()) || (high.isPresent() && value > high.get());
  }

  /// Returns this column with one more name that it has in files.
  public Column withAlias(String alias) {
    return withAliasesAndType(Stream.concat(aliases.stream(), Stream.of(alias)).toList(), type);
  }

  public boolean numeric() {
    return type.orElse(Type.NUMBER) == Type.NUMBER;
  }

  public boolean isPossibleValue(double value) {
    return (min.isEmpty() || value >= min.get()) && (max.isEmpty() || value <= max.get());
  }
}
