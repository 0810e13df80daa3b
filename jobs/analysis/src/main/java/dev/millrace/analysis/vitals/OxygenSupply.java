package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.OxygenUnit;
import java.util.Optional;
import java.util.function.DoubleFunction;

/// Finds the highest oxygen flow that one person was given, in litres per minute. A concentration
/// counts as the flow that would produce it through a nasal cannula, at 4 percentage points per
/// litre. Not thread-safe.
///
/// A number from 0.21 to 1 without a unit may be a flow, or a concentration written as a fraction.
/// All such numbers of one person are interpreted in the same way, by the first rule that applies:
///
/// 1. If any of them is not a multiple of 0.25, they are fractions, because flowmeters have steps
///    of a quarter litre.
/// 2. If the person has another reading that is clearly a flow, they are flows.
/// 3. If all of them are 1, which can also mean "yes", they are flows.
/// 4. Otherwise, they are fractions.
///
/// A number from 18 to 20 without a unit is a flow, unless the person also has readings of 21. In
/// that case, the numbers are percentages from a sensor in room air.
final class OxygenSupply {
  private static final double AIR = 0.21;
  private static final double MAX_UNITLESS_FLOW = 20;
  private static final double MIN_AIR_PERCENT = 18;
  private static final double FLOW_STEP = 0.25;

  // The highest flow is tracked under both interpretations, because the rules above can be applied
  // only after all readings have been seen.
  private Optional<Report.Quote> highestIfFlows = Optional.empty();
  private Optional<Report.Quote> highestIfFractions = Optional.empty();
  private Optional<Report.Quote> highestFrom18To20 = Optional.empty();
  private boolean hasRoomAirReading;

  /// Whether any reading is clearly a flow (rule 2).
  private boolean hasFlow;

  /// Whether any *ambiguous* number (0.21 to 1, without a unit) is not 1, which excludes rule 3.
  private boolean hasAmbiguousBelowOne;

  /// Whether any ambiguous number is not a multiple of 0.25 (rule 1).
  private boolean hasFraction;

  /// Adds one reading of the oxygen supply.
  ///
  /// @param quote creates the report's reference to the cell, given the flow in litres per minute
  void add(double written, OxygenUnit unit, DoubleFunction<Report.Quote> quote) {
    double amount = unit.convert(written);
    boolean hasNoUnit = unit == OxygenUnit.UNKNOWN;
    if (hasNoUnit && amount >= MIN_AIR_PERCENT && amount <= MAX_UNITLESS_FLOW) {
      highestFrom18To20 = higherOf(highestFrom18To20, quote.apply(amount));
      return;
    }
    boolean percent = hasNoUnit ? amount > MAX_UNITLESS_FLOW : !unit.isFlow();
    boolean ambiguous = hasNoUnit && amount >= AIR && amount <= 1;
    hasRoomAirReading |= hasNoUnit && percent && !unit.isSupplemental(written);
    hasFlow |= !percent && !ambiguous;
    hasAmbiguousBelowOne |= ambiguous && amount < 1;
    hasFraction |= ambiguous && amount % FLOW_STEP != 0;
    if (unit.isSupplemental(written)) {
      double litres = percent ? litres(amount) : amount;
      highestIfFlows = higherOf(highestIfFlows, quote.apply(litres));
      highestIfFractions =
          higherOf(
              highestIfFractions,
              quote.apply(ambiguous ? litres(Math.rint(100 * amount)) : litres));
    }
  }

  Optional<Report.Quote> highestFlow() {
    Optional<Report.Quote> highest =
        hasFraction || (hasAmbiguousBelowOne && !hasFlow) ? highestIfFractions : highestIfFlows;
    return hasRoomAirReading || highestFrom18To20.isEmpty()
        ? highest
        : higherOf(highest, highestFrom18To20.get());
  }

  private static double litres(double percent) {
    return (percent - 20) / 4;
  }

  private static Optional<Report.Quote> higherOf(
      Optional<Report.Quote> highest, Report.Quote next) {
    return highest
        .filter(one -> one.first().value() >= next.first().value())
        .or(() -> Optional.of(next));
  }
}
