package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Quantity;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Numbers;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoublePredicate;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/// Statistics about the first non-empty cells of one column, used to infer its type and meaning. In
/// a table with one row per measurement, there is a profile for each item (kind of measurement)
/// instead. Not thread-safe.
final class ColumnProfile {
  /// The number of cells that is enough to infer a column's type.
  private static final int MAX_CELLS = 2000;

  /// The maximum number of values that are kept for [#values].
  private static final int MAX_VALUES = 256;

  /// Digits that count as text instead of a number: 16 or more, or at least four that start with a
  /// zero, such as `0042`.
  private static final Pattern IDENTIFIER = Pattern.compile("-?\\d{16,}|0\\d{3,}");

  /// In a column about oxygen supply, a lone `N` may mean either "no" or "nasal cannula".
  private static final Pattern NO_OR_CANNULA = Pattern.compile("[nN]");

  /// Loosely matches a list of numbers, such as `65 85`. It is applied only to cells that
  /// `Field.numbers` could not split.
  private static final Pattern NUMBER_LIST =
      Pattern.compile("\\[?[-\\d.]++[ ,;|\\]][-\\d. ,;|\\]]*+");

  /// What a meter shows for a value beyond its scale.
  private static final Pattern OFF_SCALE = Pattern.compile("LO|HI|Lo|Hi");

  private static final Pattern YES = Pattern.compile("(?i)y|yes|j");

  /// Placeholder values that devices write when they have no reading, in addition to zero and
  /// negative numbers.
  private static final Set<Double> NO_READING_CODES =
      Set.of(127.0, 255.0, 511.0, 999.0, 9999.0, 32767.0, 65535.0, 8388607.0);

  private double[] values = {};
  private int valueCount;
  private double highest;

  // Each cell is counted in exactly one of `numbers`, `texts` and `pressureCells` (see `add`).
  private int numbers;
  private int texts;

  /// The text cells that look like a list of numbers.
  private int lists;

  /// The text cells that are `LO` or `HI`.
  private int offScale;

  private int pressureCells;

  /// The blood pressures that have a third part, the mean pressure, as in `120/80 (93)`.
  private int pressureCellsWithMean;

  private int twoNumberCells;

  /// The cells with two numbers whose second one looks like a quality indicator.
  private int qualityCells;

  /// How often a single number differed from the previous one, which `last` holds.
  private int changes;

  private double last = Double.NaN;
  private String unit = "";
  private boolean sawBound;
  private boolean sawLetterN;
  private boolean sawYes;
  private boolean sawOtherText;

  /// Whether a cell has numbers, or a blood pressure.
  static boolean isMeasured(String cell) {
    return Quantity.of(cell).isPresent()
        || !Field.pressures(cell).isEmpty()
        || !Field.numbers(cell).isEmpty();
  }

  /// Adds a cell that is neither empty nor a missing-value code. It is counted as the first of
  /// these that fits: a single number, a list of numbers or a bound such as `<50`, a blood pressure
  /// such as `120/80`, or text.
  ///
  /// @return the cell's number as written, if it is a single number
  Optional<String> add(String cell) {
    Optional<Quantity> quantity = Quantity.of(cell);
    if (quantity.isPresent() && !IDENTIFIER.matcher(cell).matches()) {
      double value = quantity.get().value();
      changes += numbers++ > 0 && value != last ? 1 : 0;
      last = value;
      // Remember the first unit that a cell has. A flag for an abnormal value, such as the `H` in
      // `39.8 H`, doesn't count as a unit.
      unit =
          unit.isEmpty()
                  && !quantity.get().unit().isEmpty()
                  && Quantity.parseFlagged(cell).isEmpty()
              ? quantity.get().unit()
              : unit;
      keep(value);
      return Optional.of(quantity.get().number());
    }
    List<String> numbersInCell = Field.numbers(cell);
    Optional<Quantity.Bound> bound = Quantity.Bound.of(cell);
    if (!numbersInCell.isEmpty() || bound.isPresent()) {
      numbers++;
      twoNumberCells += numbersInCell.size() == 2 ? 1 : 0;
      qualityCells += numbersInCell.size() == 2 && isQuality(numbersInCell) ? 1 : 0;
      numbersInCell.forEach(number -> keep(new Quantity(number, "").value()));
      sawBound |= bound.isPresent();
      bound.ifPresent(one -> keep(one.value()));
      return Optional.empty();
    }
    List<String> parts = Field.pressures(cell);
    if (parts.isEmpty()) {
      texts++;
      offScale += OFF_SCALE.matcher(cell).matches() ? 1 : 0;
      lists += NUMBER_LIST.matcher(cell).matches() && !DateText.isTime(cell) ? 1 : 0;
      boolean n = NO_OR_CANNULA.matcher(cell).matches();
      sawLetterN |= n;
      sawOtherText |= !n;
      sawYes |= YES.matcher(cell).matches();
    } else {
      pressureCells++;
      pressureCellsWithMean += parts.size() - 2;
      keep(Numbers.parse(parts.getFirst(), '.'));
    }
    return Optional.empty();
  }

  /// Whether the second number of a pair looks like a quality indicator. Two successive readings
  /// would be close to each other, whereas a quality is a percentage or a fraction.
  ///
  /// For example, in the pair 72 and 100, the second number is a quality. In the pair 72 and 74, it
  /// is within 10% of the first, so it is taken as another reading.
  private static boolean isQuality(List<String> pair) {
    double value = new Quantity(pair.getFirst(), "").value();
    double other = new Quantity(pair.getLast(), "").value();
    return other >= 0 && other <= 100 && Math.abs(other - value) > 0.1 * value;
  }

  /// Whether the cells hold a value followed by a quality indicator. Nearly all numeric cells must
  /// have two numbers, and in most of those the second must look like a quality.
  boolean hasValueAndQuality() {
    return twoNumberCells >= 5
        && twoNumberCells > 0.9 * numbers
        && qualityCells * 2 > twoNumberCells;
  }

  private void keep(double value) {
    if (!(value > 0) || NO_READING_CODES.contains(value)) {
      return;
    }
    highest = Math.max(highest, value);
    if (valueCount < MAX_VALUES) {
      values = valueCount == values.length ? Arrays.copyOf(values, 2 * valueCount + 8) : values;
      values[valueCount++] = value;
    }
  }

  /// Whether the cells so far leave the type undetermined: there have been no numbers, and no text
  /// other than the ambiguous `N` (see `hasOnlyLetterN`).
  boolean isUndetermined() {
    return numbers + pressureCells == 0 && !sawOtherText;
  }

  boolean hasEnoughCells() {
    return numbers + pressureCells + texts >= MAX_CELLS && !isUndetermined();
  }

  boolean numeric() {
    return numbers >= texts + pressureCells;
  }

  boolean hasNumbers() {
    return numbers + pressureCells > 0;
  }

  /// Whether any cell looks like a list of numbers, but could not be split into them.
  boolean hasLists() {
    return lists > 0;
  }

  /// Whether there is text, and all of it is a meter's `LO` or `HI`.
  boolean hasOnlyOffScaleText() {
    return offScale > 0 && offScale == texts;
  }

  boolean onlyNumbers() {
    return numbers > 0 && texts == 0;
  }

  /// Whether any cell has something other than a number, such as `>89` or `3 months`.
  boolean hasOtherThanNumbers() {
    return sawBound || texts + pressureCells > 0;
  }

  /// Returns the number of parts in the column's blood pressures: 3 if any has a mean, as in
  /// `120/80 (93)`, and otherwise 2. Returns 0 unless there are more pressures than plain numbers.
  int pressureParts() {
    return pressureCells <= numbers ? 0 : pressureCellsWithMean > 0 ? 3 : 2;
  }

  /// Whether most cells are a list of two numbers.
  boolean mostlyHasTwoNumbers() {
    return twoNumberCells * 2 > numbers;
  }

  /// The unit written in the cells, or an empty string.
  String unit() {
    return unit;
  }

  /// Returns the first positive numbers, excluding the placeholders in `NO_READING_CODES`.
  DoubleStream values() {
    return Arrays.stream(values, 0, valueCount);
  }

  /// The highest number in all cells that were added, excluding the placeholders.
  double highest() {
    return highest;
  }

  boolean mostValuesMatch(DoublePredicate test) {
    return values().filter(test).count() * 2 > valueCount;
  }

  boolean mostlyBetween(double low, double high) {
    return mostValuesMatch(value -> value >= low && value <= high);
  }

  /// Whether the value changes in more than a fifth of the rows, as in a waveform.
  boolean changesFrequently() {
    return changes * 5L > numbers;
  }

  boolean hasYes() {
    return sawYes;
  }

  /// Whether `N` is the column's only text value. It may mean either "no oxygen" or "nasal
  /// cannula".
  boolean hasOnlyLetterN() {
    return sawLetterN && !sawOtherText;
  }
}
