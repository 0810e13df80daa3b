package dev.millrace.analysis.table;

import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.MissingCodes;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.OxygenUnit;
import dev.millrace.analysis.template.Quantity;
import dev.millrace.analysis.template.Units;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import dev.millrace.analysis.vitals.News2Codes;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.PlainCells;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/// Parses the cells of one field (a vital sign or other value in a table), and checks them against
/// the field's valid range and its codes for "missing" and "no signal". Each result is appended to
/// a `Cells` list with a state that says whether the value can be used. Thread-safe.
///
/// The field's settings are in its `Column`. They include two ranges: `min` and `max` bound the
/// possible values, and the *limits* `low` and `high` bound the normal ones. `news2()` says which
/// input of the NEWS2 early warning score the field provides, if any.
final class CellReader {
  private static final Pattern OFF_SCALE =
      Pattern.compile("(?i)lo|low|hi|high|over|under|ovr|ovf|[<>]+|(?:over|under) ?range");

  /// Matches the alarms for asystole, fibrillation and apnoea that monitors write in place of a
  /// rate.
  private static final Pattern ALARM =
      Pattern.compile("(?i)asy(?:s|stol[ei]e?)?|v[- ]?fib|vf|apn(?:o?ea|oe)?");

  /// When a cell holds a bound that equals the field's limit, such as `<90` with a lower limit of
  /// 90, the stored value lies this far beyond the limit: 89.9.
  private static final double BOUND_OFFSET = 0.1;

  /// A cell such as `65;85` is expanded into its numbers only while the row stays within this size.
  private static final int MAX_CELLS_OF_ROW = 20_000;

  private final int index;
  private final Field field;
  private final MissingCodes missing;
  private final char decimalMark;
  private final boolean numeric;
  private final double min;
  private final double max;

  /// The values that always mean a loose sensor. Some codes are also possible readings, and mean a
  /// loose sensor only if another column (`noSignalWith`) has no signal either. Those are left out
  /// here, and `CleanedRowSink` decides about them.
  private final double[] noSignal;

  /// The state for a value outside `min` to `max`. `FLAGGED` keeps it, and `IMPOSSIBLE` drops it.
  private final Cells.State outOfRangeState;

  /// The state for text in a numeric field. `TEXT` keeps it, and `NOT_A_NUMBER` drops it.
  private final Cells.State unparsedTextState;

  private final String unit;

  /// Whether stray values in the other temperature unit are converted. That applies to a
  /// temperature column, unless its `outside` setting says what to do with impossible values.
  private final boolean temperature;

  /// Whether the field records the supplemental oxygen that the patient is given.
  private final boolean oxygen;

  private final OxygenUnit oxygenUnit;

  // The range that `isOrdinary` accepts, and the "missing" and "no signal" codes that it rejects,
  // all multiplied by `EvenRows.SCALE`. If the field's values must be rescaled, the range is empty,
  // so that no value is ordinary.
  private final long lowestOrdinary;
  private final long highestOrdinary;
  private final long[] codes;

  /// Creates a reader for one field.
  ///
  /// @param index the field's index in the table's `Fields`
  /// @param isMeasurementItem whether the field comes from a table with one row per measurement,
  ///   where it may have both numbers and texts
  CellReader(
      int index, Field field, boolean isMeasurementItem, MissingCodes missing, char decimalMark) {
    Column column = field.column();
    this.index = index;
    this.field = field;
    this.missing = missing;
    this.decimalMark = decimalMark;
    this.numeric = column.numeric();
    this.min = column.min().orElse(Double.NEGATIVE_INFINITY);
    this.max = column.max().orElse(Double.POSITIVE_INFINITY);
    this.noSignal =
        column.noSignal().stream()
            .mapToDouble(code -> code)
            .filter(code -> column.noSignalWith().isEmpty() || !column.isPossibleValue(code))
            .toArray();
    this.outOfRangeState =
        column.outside().equals(Optional.of(Column.Outside.FLAG))
            ? Cells.State.FLAGGED
            : Cells.State.IMPOSSIBLE;
    // A field has rules if it has a valid range, thresholds or a part in NEWS2.
    this.unparsedTextState =
        isMeasurementItem && !field.hasRules() ? Cells.State.TEXT : Cells.State.NOT_A_NUMBER;
    this.unit = Units.comparisonKey(field.unitInCells().orElse(""));
    this.temperature =
        column.news2().equals(Optional.of(Column.Parameter.TEMPERATURE))
            && column.outside().isEmpty();
    this.oxygen = column.news2().equals(Optional.of(Column.Parameter.OXYGEN));
    this.oxygenUnit = OxygenUnit.of(column);
    // Convert `min` and `max` to positive scaled integers. If rounding moved a bound outward, move
    // it back in by 1. Very low pulse rates aren't ordinary either, because they may be a monitor's
    // status codes.
    long low = Math.clamp(Math.round(min * EvenRows.SCALE), 1, Integer.MAX_VALUE);
    long high = Math.clamp(Math.round(max * EvenRows.SCALE), 0, Integer.MAX_VALUE);
    this.lowestOrdinary =
        Math.max(
            low + (low / (double) EvenRows.SCALE < min ? 1 : 0),
            PulseCodes.isPulse(column) ? (long) PulseCodes.MIN_RATE * EvenRows.SCALE : 0);
    this.highestOrdinary =
        field.scale().equals(new Field.Scale(/* factor= */ 1, /* offset= */ 0))
            ? high - (high / (double) EvenRows.SCALE > max ? 1 : 0)
            : 0;
    this.codes =
        DoubleStream.concat(missing.numbers(), column.noSignal().stream().mapToDouble(code -> code))
            .mapToLong(code -> Math.round(code * EvenRows.SCALE))
            .filter(code -> code >= low && code <= high)
            .toArray();
  }

  int index() {
    return index;
  }

  /// Whether a value can take the fast path into an [EvenRows] block: it is positive and can be
  /// kept unchanged, without a warning.
  ///
  /// @param scaled the value multiplied by `EvenRows.SCALE`
  boolean isOrdinary(long scaled) {
    for (long code : codes) {
      if (scaled == code) {
        return false;
      }
    }
    return scaled >= lowestOrdinary
        && scaled <= highestOrdinary
        && (!oxygen || oxygenUnit.isPossible(scaled / (double) EvenRows.SCALE));
  }

  static boolean isAlarm(String text) {
    return ALARM.matcher(text).matches();
  }

  /// Whether a cell counts as empty in a table with one column per vital sign. In a numeric column,
  /// a lone hyphen counts too.
  boolean isEmpty(String text) {
    return text.isEmpty() || (numeric && text.length() == 1 && text.charAt(0) == '-');
  }

  void read(String text, Cells into) {
    double number = numeric ? Numbers.parse(text, decimalMark) : Double.NaN;
    if (Double.isNaN(number)) {
      readText(text, into);
    } else {
      readNumber(number, into);
    }
  }

  /// Reads a cell if it is a plain number, without allocating a string, and returns whether it was
  /// one.
  boolean readNumber(List<String> row, int column, Cells into) {
    double number = numeric ? PlainCells.number(row, column, decimalMark) : Double.NaN;
    if (!Double.isNaN(number)) {
      readNumber(number, into);
    }
    return !Double.isNaN(number);
  }

  private void readNumber(double number, Cells into) {
    if (missing.isMissing(/* cell= */ "", number)) {
      into.add(index, Cells.State.MISSING, Double.NaN, "");
    } else {
      add(number, into);
    }
  }

  /// Reads a cell that isn't a plain number. In a numeric column, a number followed by the field's
  /// own unit, such as `72 bpm`, is read as that number.
  private void readText(String text, Cells into) {
    Optional<Column.Parameter> parameter = field.column().news2();
    // In a text column that NEWS2 uses, such as the level of consciousness, `meaning` is the number
    // that the text stands for. Otherwise it is NaN.
    double meaning =
        parameter.isEmpty() || numeric
            ? Double.NaN
            : News2Codes.of(parameter.get(), text, field.use() == Field.Use.YES_OR_NO, oxygenUnit);
    // A code for "missing", such as `NA`, applies only in a numeric or NEWS2 column. Other text
    // columns keep it as text. If a text is both such a code and has a `meaning`, the meaning wins.
    if (text.isEmpty()
        || ((numeric || parameter.isPresent())
            && Double.isNaN(meaning)
            && missing.isMissing(text, Double.NaN))) {
      into.add(index, Cells.State.MISSING, Double.NaN, "");
    } else if (!numeric) {
      into.add(index, Cells.State.TEXT, meaning, text);
    } else {
      Quantity.of(text)
          .filter(quantity -> Units.comparisonKey(quantity.unit()).equals(unit))
          .map(quantity -> Numbers.parse(quantity.number(), decimalMark))
          .filter(Double::isFinite)
          .ifPresentOrElse(number -> add(number, into), () -> readNonNumericText(text, into));
    }
  }

  /// Reads any other text in a numeric column. It may be a list of numbers, such as `65;85`. If the
  /// field has a normal range, it may also be a marked number (`78*`), a bound (`<70`), or a word
  /// for an off-scale reading or an alarm (`LO`, `VFIB`).
  private void readNonNumericText(String text, Cells into) {
    List<String> numbers = Field.numbers(text);
    if (!numbers.isEmpty() && into.size() + numbers.size() <= MAX_CELLS_OF_ROW) {
      numbers.stream()
          .limit(field.use() == Field.Use.FIRST_NUMBER ? 1 : numbers.size())
          .forEach(one -> readNumber(Numbers.parse(one.replace(',', '.'), '.'), into));
      return;
    }
    Column column = field.column();
    Quantity.Bound bound = Quantity.Bound.of(text).orElse(null);
    if (column.low().isEmpty() && column.high().isEmpty()) {
      into.add(index, unparsedTextState, Double.NaN, text);
    } else if (Quantity.parseFlagged(text).isPresent()) {
      add(Quantity.parseFlagged(text).orElseThrow().value(), into);
    } else if (bound == null) {
      into.add(
          index,
          OFF_SCALE.matcher(text).matches() || isAlarm(text)
              ? Cells.State.OFF_SCALE
              : unparsedTextState,
          Double.NaN,
          text);
    } else {
      readBound(bound, text, into);
    }
  }

  /// Reads a bound such as `<70`, and stores its number as an inferred value. A bound that doesn't
  /// show whether a limit was crossed, such as `<95` with a lower limit of 90, is marked as off the
  /// scale instead. The bound's `side` is negative for `<` and positive for `>`.
  private void readBound(Quantity.Bound bound, String text, Cells into) {
    double value = field.scale().apply(bound.value());
    double limit =
        (bound.side() < 0 ? field.column().low() : field.column().high()).orElse(Double.NaN);
    // The product is negative if the number is on the normal side of the limit, as in the example.
    if (bound.side() * (value - limit) < 0 || value < min || value > max) {
      into.add(index, Cells.State.OFF_SCALE, Double.NaN, text);
    } else {
      into.add(
          index,
          Cells.State.INFERRED,
          value == limit ? Math.rint(100 * (value + bound.side() * BOUND_OFFSET)) / 100 : value,
          text);
    }
  }

  /// Checks a number from the file against the "no signal" codes, converts it to the field's unit,
  /// and appends it with a state that says whether it is possible.
  private void add(double rawValue, Cells into) {
    for (double code : noSignal) {
      if (rawValue == code) {
        into.add(index, Cells.State.NO_SIGNAL, rawValue, "");
        return;
      }
    }
    double value = field.scale().apply(rawValue);
    boolean possible = value >= min && value <= max && (!oxygen || oxygenUnit.isPossible(value));
    // Ward charts mix °C and °F in one column. Body temperatures in the two units don't overlap, so
    // a value in the other unit can be recognized. It is converted and rounded to two decimals.
    if (!possible && temperature && unit.equals("°c") && value >= 90 && value <= 110) {
      into.add(
          index,
          Cells.State.INFERRED,
          Math.rint((value - 32) / 1.8 * 100) / 100,
          CsvWriter.plain(rawValue));
    } else if (!possible && temperature && unit.equals("°f") && value > 32 && value <= 43) {
      into.add(
          index,
          Cells.State.INFERRED,
          Math.rint(value * 180 + 3200) / 100,
          CsvWriter.plain(rawValue));
    } else {
      into.add(index, possible ? Cells.State.VALUE : outOfRangeState, value, "");
    }
  }
}
