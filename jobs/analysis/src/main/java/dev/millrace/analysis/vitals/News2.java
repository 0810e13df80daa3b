package dev.millrace.analysis.vitals;

import dev.millrace.analysis.template.Column;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalInt;

/// Computes the National Early Warning Score 2 (Royal College of Physicians, 2017, chart 1), which
/// rates how ill a patient is by giving each of seven parameters 0 to 3 points.
///
/// The chart lists whole numbers, and temperatures in tenths of a degree. Values are rounded to
/// that precision first.
public final class News2 {
  private News2() {}

  /// Whether a temperature must be converted to the chart's unit.
  static boolean isFahrenheit(Column column) {
    return Column.normalizeName(column.unit().orElse("")).matches("(?:deg)?f(?:ahrenheit)?");
  }

  /// Returns the points of each parameter in `values`. On scale 2, an SpO2 of 93 or more can't be
  /// scored without knowing whether oxygen is given, so it is then omitted.
  ///
  /// @param values in the chart's units. Oxygen is 1 when it is given, and consciousness is 1 for
  ///   anything but alert; otherwise both are 0
  /// @param spo2Scale 2 for a patient with hypercapnic respiratory failure, otherwise 1
  public static Map<Column.Parameter, Integer> points(
      Map<Column.Parameter, Double> values, int spo2Scale) {
    Map<Column.Parameter, Integer> points = new EnumMap<>(Column.Parameter.class);
    Double oxygen = values.get(Column.Parameter.OXYGEN);
    values.forEach((parameter, value) -> {
      boolean needsOxygen =
          parameter == Column.Parameter.SPO2 && spo2Scale == 2 && Math.round(value) >= 93;
      if (!needsOxygen || oxygen != null) {
        points.put(parameter, points(parameter, value, spo2Scale, oxygen != null && oxygen > 0));
      }
    });
    return points;
  }

  /// Returns the points for one value of a column, using SpO2 scale 1. Returns 0 if the column is
  /// not a NEWS2 parameter.
  public static int points(Column column, double value) {
    return column
        .news2()
        .map(parameter ->
            points(parameter, isFahrenheit(column) ? (value - 32) / 1.8 : value, 1, false))
        .orElse(0);
  }

  static int points(Column.Parameter parameter, double value, int spo2Scale, boolean onOxygen) {
    long rounded = Math.round(value);
    return switch (parameter) {
      case RESPIRATION -> band(rounded, 3, 9, 1, 12, 0, 21, 2, 25, 3);
      case SPO2 -> spo2(rounded, spo2Scale, onOxygen);
      case OXYGEN -> value > 0 ? 2 : 0;
      case SYSTOLIC -> band(rounded, 3, 91, 2, 101, 1, 111, 0, 220, 3);
      case PULSE -> band(rounded, 3, 41, 1, 51, 0, 91, 1, 111, 2, 131, 3);
      case CONSCIOUSNESS -> value > 0 ? 3 : 0;
      case TEMPERATURE -> band(Math.round(value * 10), 3, 351, 1, 361, 0, 381, 1, 391, 2);
    };
  }

  private static int spo2(long percent, int scale, boolean onOxygen) {
    if (scale == 1) {
      return band(percent, 3, 92, 2, 94, 1, 96, 0);
    }
    return onOxygen
        ? band(percent, 3, 84, 2, 86, 1, 88, 0, 93, 1, 95, 2, 97, 3)
        : band(percent, 3, 84, 2, 86, 1, 88, 0);
  }

  /// Returns the points for a value. For example, `band(value, 3, 9, 1, 12, 0)` gives 3 points
  /// below 9, 1 point from 9 to 11, and 0 points from 12 upward.
  ///
  /// @param lowest the points for a value below the first band
  /// @param bands pairs of each band's first value and its points, in ascending order
  private static int band(long value, int lowest, int... bands) {
    int points = lowest;
    for (int i = 0; i < bands.length && value >= bands[i]; i += 2) {
      points = bands[i + 1];
    }
    return points;
  }

  /// Returns the total score, or empty unless all seven parameters have points.
  public static OptionalInt score(Map<Column.Parameter, Integer> points) {
    return points.size() == Column.Parameter.values().length
        ? OptionalInt.of(points.values().stream().mapToInt(Integer::intValue).sum())
        : OptionalInt.empty();
  }

  /// Returns the clinical risk level from chart 2 of the same standard, or `incomplete` if a
  /// parameter is missing.
  public static String risk(Map<Column.Parameter, Integer> points) {
    OptionalInt score = score(points);
    if (score.isEmpty()) {
      return "incomplete";
    }
    if (score.getAsInt() >= 5) {
      return score.getAsInt() >= 7 ? "high" : "medium";
    }
    return points.containsValue(3) ? "low-medium" : "low";
  }
}
