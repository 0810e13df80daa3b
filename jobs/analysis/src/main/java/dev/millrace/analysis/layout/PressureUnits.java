package dev.millrace.analysis.layout;

import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Units;
import dev.millrace.base.ShellWords;
import dev.millrace.tables.CsvWriter;
import java.util.Optional;
import java.util.function.Consumer;

/// Decides whether a blood pressure is in mmHg or in kPa. A mean pressure of 11.5 is normal in kPa
/// and fatal in mmHg, so values like these are never read without a stated unit.
final class PressureUnits {
  /// In kPa, most blood pressures are above this value, which is 15 mmHg.
  private static final double USUAL_LOWEST_KPA = 2;

  /// In kPa, most systolic pressures are below this value, which is about 260 mmHg.
  private static final double USUAL_HIGHEST_SYSTOLIC_KPA = 35;

  /// The same for mean and diastolic pressures: about 190 mmHg.
  private static final double USUAL_HIGHEST_KPA = 25;

  /// One value above this, which is over 330 mmHg, shows that a column isn't in kPa.
  private static final double MAX_KPA = 45;

  private PressureUnits() {}

  /// Whether these are the rules of a standard blood pressure, whose limits are in mmHg.
  static boolean appliesTo(Column sign) {
    return sign.name().matches("[AN]?BP(?:Sys|Dias|Mean)")
        && sign.unit().equals(Optional.of("mmHg"));
  }

  /// Returns the conversion of a column's values to mmHg. If its unit is in doubt, this reports a
  /// warning and returns empty.
  static Optional<Field.Scale> scale(
      Heading heading, Column sign, ColumnProfile profile, Consumer<Warning> warnings) {
    Optional<String> unit = heading.withUnitFromName().unit().flatMap(Units::canonical);
    double usualHighest =
        sign.name().endsWith("Sys") ? USUAL_HIGHEST_SYSTOLIC_KPA : USUAL_HIGHEST_KPA;
    String setting = "units." + heading.name().replace('=', ' ');
    String doubt;
    if (unit.equals(Optional.of("kpa"))) {
      if (!profile.mostValuesMatch(value -> value > usualHighest)) {
        return Optional.of(Field.Scale.FROM_KPA);
      }
      // An answer for a whole folder must not turn another file's 40 mmHg into a harmless 300.
      doubt =
          "its values are too high for kPa: correct the unit in the file, or state it for some files only, as in --answer "
              + ShellWords.quoted("FILE:" + setting + "=kPa");
    } else if (unit.equals(Optional.of("mmhg"))
        || Column.normalizeName(heading.written()).endsWith("mmhg")
        || profile.highest() > MAX_KPA
        || !profile.mostlyBetween(USUAL_LOWEST_KPA, usualHighest)) {
      return Optional.of(Field.Scale.NONE);
    } else {
      doubt =
          "it has no unit, and %s may be kPa or mmHg: add --answer %s or --answer %s"
              .formatted(
                  CsvWriter.plain(profile.values().findFirst().orElseThrow()),
                  ShellWords.quoted(setting + "=kPa"),
                  ShellWords.quoted(setting + "=mmHg"));
    }
    warnings.accept(
        new Warning(Warning.UNIT_NEEDED, heading.name() + " was not checked, because " + doubt));
    return Optional.empty();
  }
}
