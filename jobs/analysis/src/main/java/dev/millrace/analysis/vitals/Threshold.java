package dev.millrace.analysis.vitals;

import static dev.millrace.client.operation.CohortOperations.Severity.MODERATE;
import static dev.millrace.client.operation.CohortOperations.Severity.SEVERE;

import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// A rule that assigns a severity to an abnormal vital sign that stays beyond `level` for at least
/// `seconds`. For example, an SpO2 below 80% for 60 seconds is severe.
///
/// A threshold differs from a *limit*, which is an end of the vital sign's normal range, as set by
/// the analysis template (the settings of the analysis).
///
/// The levels come from two publications. One is the early warning score NEWS2 (Royal College of
/// Physicians, 2017), whose *parameters* are the standard vital signs, such as pulse. The other is
/// the WARD project (trial NCT04305262). `docs/design/analysis.md` names the source of each level
/// and time. A sign without published thresholds gets two default ones, 15% and 30% beyond its
/// limit.
record Threshold(double level, double seconds, Severity severity) {
  /// How far beyond its limit a sign without published thresholds must be, as a fraction of the
  /// limit.
  private static final double DEFAULT_MARGIN = 0.15;

  private static final Set<Column.Parameter> DEPEND_ON_AGE =
      Set.of(Column.Parameter.PULSE, Column.Parameter.RESPIRATION, Column.Parameter.SYSTOLIC);

  /// Returns the thresholds on one side of a vital sign, in the vital sign's unit. If the template
  /// has wider limits than the standard template, as for a child or for chronic lung disease, the
  /// thresholds are moved out to those limits. For example, with a lower SpO2 limit of 88%, the
  /// threshold at 92% moves to 88%. NEWS2 has a second SpO2 scale for patients whose target range
  /// is lower. If the template selects that scale, no SpO2 threshold is above 84%.
  ///
  /// @param column the template's definition of the vital sign, with its unit and limits
  /// @param side -1 for the lower limit, and 1 for the upper
  /// @param tables supplies the analysis settings, such as whether NEWS2 applies
  static List<Threshold> of(Column column, int side, SignTables tables) {
    double limit = (side < 0 ? column.low() : column.high()).orElse(Double.NaN);
    if (Double.isNaN(limit)) {
      return List.of();
    }
    Column.Parameter parameter = column.news2().orElse(null);
    // Published thresholds exist only for NEWS2's parameters. Those that depend on age are for
    // adults, so they are skipped if the template turns NEWS2 off.
    List<Threshold> published =
        parameter == null || (!tables.news2() && DEPEND_ON_AGE.contains(parameter))
            ? List.of()
            : side < 0
                ? lowerThresholds(parameter, tables.setting())
                : upperThresholds(parameter, tables.setting());
    // Without published thresholds, a minute at 15% beyond the limit is moderate, and a minute at
    // 30% beyond it is severe.
    if (published.isEmpty()) {
      double step = side * DEFAULT_MARGIN * Math.abs(limit);
      return List.of(
          new Threshold(limit + step, 60, MODERATE), new Threshold(limit + 2 * step, 60, SEVERE));
    }
    boolean limitWidened = hasWiderLimitThanStandard(column, side);
    // `nearest` is the closest that a threshold may be to the normal values.
    double nearest =
        parameter == Column.Parameter.SPO2 && tables.spo2Scale() == 2 ? Math.min(limit, 84) : limit;
    // Move each threshold that is closer than `nearest` out to it, but only if the template widened
    // the limit or scale 2 applies (`nearest != limit`). `side * (a - b) > 0` means that `a` is
    // further from normal than `b`, for both the lower and the upper limit.
    return published.stream()
        .map(one -> one.withLevel(inUnit(column, one.level)))
        .map(one ->
            (limitWidened || nearest != limit) && side * (nearest - one.level) > 0
                ? one.withLevel(nearest)
                : one)
        .toList();
  }

  /// Whether the column's limit on this side is further from normal than the standard template's
  /// limit for the same NEWS2 parameter. A column that has no limit on this side counts as wider.
  static boolean hasWiderLimitThanStandard(Column column, int side) {
    double limit =
        (side < 0 ? column.low() : column.high()).orElse(side * Double.POSITIVE_INFINITY);
    return BuiltIn.STANDARD.columns().stream()
        .filter(standard -> standard.news2().equals(column.news2()))
        .flatMap(standard -> (side < 0 ? standard.low() : standard.high()).stream())
        .anyMatch(standardLimit -> side * (limit - inUnit(column, standardLimit)) > 1e-3);
  }

  /// Whether a value would reach a threshold if it lasted for `seconds`.
  static boolean isReached(Column column, SignTables tables, double value, double seconds) {
    return column.isBeyondLimits(value)
        && IntStream.of(-1, 1)
            .anyMatch(side ->
                of(column, side, tables).stream()
                    .anyMatch(one -> one.seconds <= seconds && side * (value - one.level) > 0));
  }

  /// Converts a temperature from Celsius if the column is in Fahrenheit, and leaves other levels
  /// unchanged.
  private static double inUnit(Column column, double level) {
    return News2.isFahrenheit(column) ? SignTables.rounded(level * 1.8 + 32) : level;
  }

  private Threshold withLevel(double other) {
    return new Threshold(other, seconds, severity);
  }

  /// Returns the published thresholds for low values, as pairs of a level and a number of seconds.
  /// A slow pulse is judged more leniently during sleep or daily life than on a hospital ward.
  private static List<Threshold> lowerThresholds(
      Column.Parameter parameter, Template.Setting setting) {
    return switch (parameter) {
      case SPO2 ->
          List.of(
              moderate(92, 900),
              moderate(88, 300),
              moderate(84, 60),
              moderate(80, 10),
              severe(85, 600),
              severe(80, 60));
      case PULSE ->
          setting != Template.Setting.WARD
              ? List.of(
                  moderate(40, 300),
                  moderate(37, 60),
                  moderate(30, 10),
                  severe(37, 1800),
                  severe(30, 60))
              : List.of(moderate(41, 60), moderate(30, 10), severe(41, 1800), severe(30, 60));
      case RESPIRATION -> List.of(moderate(9, 60), severe(9, 1800), severe(5, 300));
      case SYSTOLIC ->
          List.of(moderate(91, 60), moderate(70, 10), severe(91, 1800), severe(70, 60));
      case TEMPERATURE -> List.of(moderate(35.1, 60), severe(32, 600));
      case OXYGEN, CONSCIOUSNESS -> List.of();
    };
  }

  /// Returns the published thresholds for high values. A fast pulse is judged more leniently in
  /// daily life, when people are active.
  private static List<Threshold> upperThresholds(
      Column.Parameter parameter, Template.Setting setting) {
    return switch (parameter) {
      case PULSE ->
          setting == Template.Setting.DAILY_LIFE
              ? List.of(
                  moderate(140, 900),
                  moderate(150, 180),
                  moderate(165, 60),
                  moderate(180, 10),
                  severe(180, 1800),
                  severe(200, 60))
              : List.of(moderate(130, 60), moderate(180, 10), severe(130, 1800), severe(180, 60));
      case RESPIRATION -> List.of(moderate(24, 300), moderate(30, 60), severe(30, 600));
      case SYSTOLIC -> List.of(moderate(219, 60), severe(219, 1800));
      case TEMPERATURE -> List.of(moderate(39, 60), severe(41, 600));
      case SPO2, OXYGEN, CONSCIOUSNESS -> List.of();
    };
  }

  private static Threshold moderate(double level, double seconds) {
    return new Threshold(level, seconds, MODERATE);
  }

  private static Threshold severe(double level, double seconds) {
    return new Threshold(level, seconds, SEVERE);
  }
}
