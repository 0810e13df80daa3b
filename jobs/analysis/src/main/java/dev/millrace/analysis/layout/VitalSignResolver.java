package dev.millrace.analysis.layout;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Age;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.OptionalSigns;
import dev.millrace.analysis.template.OxygenUnit;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.base.ShellWords;
import dev.millrace.tables.CsvWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// Decides which vital sign a table column represents, and in which unit. In a table with one row
/// per measurement, it does the same for each item (measurement name). A name that is only partly
/// recognized is accepted only if the values are plausible for that vital sign.
///
/// The file's column is described by a [Heading] (its name and unit) and a [ColumnProfile]
/// (statistics about its first cells). A [Column] is the template's rules for one vital sign, and
/// its `news2()` says which standard sign of the NEWS2 early warning score it is, if any. The
/// result is a [Field], which combines those rules with any conversion that the values need.
///
/// @param template the analysis settings, which list the known vital signs with their units and
///   ranges
/// @param warnings receives any assumptions that were made
record VitalSignResolver(Template template, Consumer<Warning> warnings) {
  /// Matches the names of wearable devices, whose temperature readings are far below that of a
  /// healthy body.
  private static final Pattern WEARABLE_NAME =
      Pattern.compile("(?i)(?<![a-z])(?:ring|watch|band|patch|strap|case)");

  private static final List<String> PRESSURE_PARTS = List.of("Sys", "Dias", "Mean");

  /// Matches headings that suggest a yes-or-no answer, such as `On oxygen` or `Supplemental O2`.
  private static final Pattern YES_OR_NO_HEADING = Pattern.compile("(?i).*(?:^on|supp|\\?|y/n).*");

  /// The conversions to try for values that were stored in tenths, hundredths or thousandths. Each
  /// scale is a factor and an offset.
  private static final List<Field.Scale> SCALES =
      DoubleStream.of(0.1, 0.01, 0.001).mapToObj(factor -> new Field.Scale(factor, 0)).toList();

  private static final Field.Scale FROM_FRACTION = new Field.Scale(100, 0);
  private static final Field.Scale FROM_KELVIN = new Field.Scale(1, -273.15);

  /// Returns the field that a column holds, or two or three fields for a blood pressure such as
  /// `120/80`. A column that isn't recognized as a vital sign becomes a plain number or text field.
  ///
  /// The name is first looked up among the template's names and aliases. A column found in this way
  /// is called *listed*. Any other name is interpreted word by word, and `Term.OTHER` marks a word
  /// that rules out a vital sign. The name `RR` can also mean the intervals between heartbeats, so
  /// unless it is listed, its values must be typical of the vital sign.
  ///
  /// @param hint words to use in place of an uninformative column name
  List<Field> of(Heading written, ColumnProfile profile, Optional<String> hint) {
    Heading heading =
        (written.unit().isPresent() ? written : written.withUnit(profile.unit()))
            .withStatedUnit(template);
    NameWords words = hint.map(NameWords::of).orElseGet(heading::words);
    Optional<Column> listed =
        template
            .findByNameOrAlias(heading.written())
            .or(() ->
                template
                    .findByNameOrAlias(withoutUnit(heading).name())
                    .filter(
                        column -> !words.has(NameWords.Term.OTHER) || !hasBuiltInRange(column)));
    if (holdsText(heading, listed, profile)) {
      Column text = Field.plain(heading, Column.Type.TEXT, Field.Use.VALUES).column();
      return List.of(
          new Field(
              heading.written(), text, Field.Use.VALUES, Field.Scale.NONE, listed.isPresent()));
    }
    // Split a blood pressure that is written as `120/80`, if its name or its values fit.
    if (profile.pressureParts() > 0
        && listed.isEmpty()
        && !words.has(NameWords.Term.OTHER)
        && (words.mentionsBloodPressure() || profile.mostlyBetween(40, 300))) {
      return pressures(heading, words.pressurePrefix(), profile.pressureParts(), profile);
    }
    // Two numbers such as `120;80` are split only if the name says that they are a blood pressure.
    if (profile.mostlyHasTwoNumbers()
        && listed.isEmpty()
        && words.mentionsBloodPressure()
        && words.vitalSign().isEmpty()
        && !words.has(NameWords.Term.OTHER)) {
      return pressures(heading, words.pressurePrefix(), 2, profile);
    }
    Optional<Column> found =
        listed.or(() -> words.vitalSign().flatMap(template::findByNameOrAlias));
    boolean nameIsCertain = listed.isPresent() || (words.understood() && hint.isEmpty());
    if (found.flatMap(Column::news2).equals(Optional.of(Column.Parameter.OXYGEN))) {
      // An oxygen column in a unit of pressure may be the partial pressure in the blood. It counts
      // as supplied oxygen only if its name says so.
      if (OxygenUnit.of(heading.name(), heading.unit()).isPressure()
          && !words.has(NameWords.Term.SUPPLY)) {
        return List.of(plain(heading, profile));
      }
      // It is supplied oxygen if the name says so, or if the values don't look like a saturation.
      if (words.has(NameWords.Term.SUPPLY)
          || !profile.numeric()
          || !profile.mostlyBetween(80, 100)) {
        return List.of(
            nameIsCertain
                ? oxygen(heading, found.orElseThrow(), profile, listed.isPresent())
                : plain(heading, profile));
      }
      // A column named only `O2` whose values are 80 to 100 is more likely the oxygen saturation.
      found = template.findByNameOrAlias("SpO2");
      listed = Optional.empty();
      nameIsCertain = false;
    }
    // Give up if no vital sign matches, or if an unlisted column has no numbers for a numeric sign.
    if (found.isEmpty()
        || (listed.isEmpty()
            && found.get().numeric()
            && !profile.numeric()
            && !profile.hasNumbers())) {
      return List.of(plain(heading, profile));
    }
    Optional<Field> field = inUnit(heading, found.get(), profile, listed.isPresent());
    boolean ambiguous =
        listed.isEmpty() && words.has(NameWords.Term.RR) && profile.values().count() > 0;
    // If the name is in doubt, the values decide. For the ambiguous name `RR`, they must be typical
    // of the vital sign. For other names, values plausible for a critically ill person also do.
    if (field.isEmpty()
        || ((!nameIsCertain || ambiguous)
            && !isTypical(field.get(), profile)
            && (ambiguous || !isPlausibleInCriticalIllness(field.get(), profile)))) {
      return List.of(plain(heading, profile));
    }
    return List.of(warnOfAssumptions(heading, found.get(), field.get(), profile, nameIsCertain));
  }

  /// Whether a column's cells are text instead of damaged numbers. That holds for ages such as `3
  /// months` and `>89`, and for a column of words that `columns.NAME=none` has listed as numeric.
  private static boolean holdsText(
      Heading heading, Optional<Column> listed, ColumnProfile profile) {
    return listed
        .map(it ->
            !profile.numeric()
                && it.equals(Column.plain(it.name(), Optional.empty(), Column.Type.NUMBER)))
        .orElseGet(() -> Age.isStatedBy(heading.name()) && profile.hasOtherThanNumbers());
  }

  /// Reports any assumptions that were made in identifying a vital sign, and returns the field to
  /// use for it.
  private Field warnOfAssumptions(
      Heading heading,
      Column vitalSign,
      Field field,
      ColumnProfile profile,
      boolean nameIsCertain) {
    boolean unusual = hasBuiltInRange(vitalSign) && isFarTooLow(field, profile);
    if (!nameIsCertain || unusual) {
      String text =
          "%s is read as %s%s: if that is wrong, add --answer %s"
              .formatted(
                  heading.written(),
                  vitalSign.name(),
                  unusual
                      ? ", although most of its values are very low for a person"
                      : Report.INFERRED_BY_VALUES_PHRASE,
                  ShellWords.quoted("columns." + heading.name() + "=" + Template.NONE));
      warnings.accept(unusual ? Warning.other(text) : Warning.inferred(heading.name(), text));
    }
    if (profile.hasValueAndQuality()) {
      warnings.accept(
          Warning.inferred(
              heading.name(),
              heading.written()
                  + " is read as a value and its quality"
                  + Report.INFERRED_BY_VALUES_PHRASE
                  + ": only the first number of a cell counts"));
      return field.usedAs(Field.Use.FIRST_NUMBER);
    }
    return field;
  }

  /// Splits a unit from the end of a name, unless it is a unit of time. No vital sign is measured
  /// in minutes, so `HR_min` is a minimum.
  private static Heading withoutUnit(Heading heading) {
    Heading split = heading.withUnitFromName();
    return split.unit().flatMap(Units::ofTime).isPresent() ? heading : split;
  }

  private static Field plain(Heading heading, ColumnProfile profile) {
    return Field.plain(
        heading, profile.numeric() ? Column.Type.NUMBER : Column.Type.TEXT, Field.Use.VALUES);
  }

  /// Returns the systolic and diastolic fields of a blood pressure, and the mean if `parts` is 3.
  /// Their rules are looked up in the template under `prefix` plus `Sys`, `Dias` or `Mean`.
  private List<Field> pressures(Heading heading, String prefix, int parts, ColumnProfile profile) {
    Optional<Field.Scale> scale =
        template
            .findByNameOrAlias(prefix + "Sys")
            .filter(PressureUnits::appliesTo)
            .map(systolic -> PressureUnits.scale(heading, systolic, profile, warnings))
            .orElse(Optional.of(Field.Scale.NONE));
    return PRESSURE_PARTS.stream()
        .limit(parts)
        .map(part ->
            new Field(
                heading.name() + " " + part,
                scale
                    .flatMap(_ -> template.findByNameOrAlias(prefix + part))
                    .orElseGet(
                        () -> Column.plain(prefix + part, heading.unit(), Column.Type.NUMBER)),
                Field.Use.VALUES,
                scale.orElse(Field.Scale.NONE),
                /* listed= */ false))
        .toList();
  }

  /// Returns the field for a column that records supplemental oxygen. If the column's only code is
  /// `N`, its heading decides whether that means "no" or "nasal cannula".
  private Field oxygen(Heading heading, Column column, ColumnProfile profile, boolean listed) {
    boolean yesOrNo =
        profile.hasYes()
            || (profile.hasOnlyLetterN() && YES_OR_NO_HEADING.matcher(heading.written()).matches());
    if (profile.hasOnlyLetterN()) {
      warnings.accept(
          Warning.other(
              "%s has only the code N, which is read as %s: write air or oxygen to be sure"
                  .formatted(heading.name(), yesOrNo ? "no oxygen" : "a nasal cannula")));
    }
    OxygenUnit unit = OxygenUnit.of(heading.name(), heading.unit());
    // An unlisted column of numbers, such as a flow rate, becomes a numeric column under its own
    // name. Any other column takes the template's name and type.
    Column rules =
        !listed && profile.onlyNumbers()
            ? column
                .withAliasesAndType(List.of(), Optional.of(Column.Type.NUMBER))
                .withNameAndUnit(heading.name(), heading.unit(), limit -> limit)
            : column.withNameAndUnit(
                column.name(), column.unit().or(heading::unit).or(unit::symbol), limit -> limit);
    if (rules.numeric()
        && rules.unit().equals(Optional.of("%"))
        && profile.mostlyBetween(15, 100)) {
      // In a column of percentages, a value of 1 is a status code, not the fraction that stands for
      // pure oxygen. Treat it as "no signal".
      rules = rules.withNoSignal(1);
    }
    return new Field(
        heading.written(),
        rules,
        yesOrNo ? Field.Use.YES_OR_NO : Field.Use.VALUES,
        Field.Scale.NONE,
        listed);
  }

  /// Returns the field for a vital sign, with any unit conversion that it needs. Returns empty if
  /// the column's unit or values don't fit that sign.
  ///
  /// Some signs have known alternative units (`OptionalSigns.inOtherUnit`). For those, the limits
  /// are converted to the file's unit, and the values are kept.
  ///
  /// A temperature is judged by its values as well as its stated unit. In °F, the limits are
  /// converted (and rounded to two decimals), and the values are kept. In kelvins, the values are
  /// converted to °C, and a blood pressure in kPa is converted to mmHg. If most values of a vital
  /// sign are impossible, a scale factor is tried, so that a saturation of 0.97 becomes 97%.
  ///
  /// @param listed whether the template lists the column under the name that the file uses
  private Optional<Field> inUnit(
      Heading heading, Column vitalSign, ColumnProfile profile, boolean listed) {
    Optional<String> written = withoutUnit(heading).unit();
    Column column =
        vitalSign.withNameAndUnit(
            vitalSign.name(), vitalSign.unit().or(heading::unit), limit -> limit);
    String expected = column.unit().flatMap(Units::canonical).orElse("");
    // Assume the unit that the template expects if the heading has no known one. A unit of `s`
    // (seconds) is ignored unless the column is listed.
    String unit =
        written
            .flatMap(Units::canonical)
            .filter(known -> !known.equals("s") || listed)
            .orElse(expected);
    if (PressureUnits.appliesTo(vitalSign) && unit.matches("mmhg|kpa")) {
      Optional<Field.Scale> toMmHg = PressureUnits.scale(heading, vitalSign, profile, warnings);
      if (!toMmHg.equals(Optional.of(Field.Scale.NONE))) {
        return toMmHg.map(
            it -> new Field(heading.written(), vitalSign, Field.Use.VALUES, it, listed));
      }
    }
    Optional<Column> converted =
        OptionalSigns.inOtherUnit(
            vitalSign, written.flatMap(Units::canonical), profile::mostlyBetween);
    if (converted.isPresent()) {
      if (written.flatMap(Units::canonical).isEmpty()) {
        warnOfAssumedUnit(heading, converted.get().unit().orElseThrow());
      }
      return converted.map(
          it -> new Field(heading.written(), it, Field.Use.VALUES, Field.Scale.NONE, listed));
    }
    // The first matching case applies:
    // 1. A temperature is labelled °F or K, but its values look like °C: ignore the label.
    // 2. A temperature is labelled °F, or its values look like °F: convert the limits to °F.
    // 3. A temperature is labelled K: convert the values to °C.
    // 4. The column has some other unit than expected: it isn't this vital sign.
    // 5. Most values are impossible: try a scale factor.
    boolean celsius = expected.equals("°c");
    Field.Scale scale = Field.Scale.NONE;
    if (celsius
        && !unit.equals(expected)
        && unit.matches("°f|k")
        && profile.mostlyBetween(25, 45)) {
      warnings.accept(
          Warning.inferred(
              heading.name(),
              "%s is read in °C%s, although the file says %s"
                  .formatted(
                      heading.name(), Report.INFERRED_BY_VALUES_PHRASE, written.orElseThrow())));
    } else if (celsius
        && (unit.equals("°f") || (hasBuiltInRange(vitalSign) && profile.mostlyBetween(75, 115)))) {
      if (!unit.equals("°f")) {
        String text = heading.name() + " is read in °F" + Report.INFERRED_BY_VALUES_PHRASE;
        warnings.accept(Warning.inferred(heading.name(), text));
      }
      column =
          column.withNameAndUnit(
              vitalSign.name(),
              Optional.of("°F"),
              degrees -> Math.round(degrees * 180 + 3200) / 100.0);
    } else if (celsius && unit.equals("k")) {
      scale = FROM_KELVIN;
    } else if (!expected.isEmpty() && !unit.equals(expected)) {
      if (listed) {
        warnings.accept(
            Warning.other(
                "%s is in %s and not in %s, so its range and its limits are not checked"
                    .formatted(
                        heading.name(), written.orElseThrow(), column.unit().orElseThrow())));
      }
      return Optional.empty();
    } else if (hasBuiltInRange(vitalSign)
        && profile.mostValuesMatch(value -> !vitalSign.isPossibleValue(value) || value == 1)) {
      // The value 1 counts as impossible here, because it may be a fraction that means 100%.
      Column unconverted = column;
      return inferredScale(heading, vitalSign, column, profile)
          .map(it -> new Field(heading.written(), unconverted, Field.Use.VALUES, it, listed));
    }
    return Optional.of(new Field(heading.written(), column, Field.Use.VALUES, scale, listed));
  }

  private void warnOfAssumedUnit(Heading heading, String unit) {
    warnings.accept(
        new Warning(
            Warning.UNIT_NEEDED,
            "%s has no unit, and is assumed to be in %s: to confirm that, add --answer %s"
                .formatted(
                    heading.name(),
                    unit,
                    ShellWords.quoted("units." + heading.name() + "=" + unit))));
  }

  /// Chooses the scale for a column in which most values are impossible for the vital sign. If no
  /// scale makes them fit, a column with at most three distinct impossible values is kept unscaled.
  /// With more, the column must hold something else, and the result is empty.
  private Optional<Field.Scale> inferredScale(
      Heading heading, Column vitalSign, Column column, ColumnProfile profile) {
    Optional<Field.Scale> fitting =
        scale(column.unit().flatMap(Units::canonical).orElse(""), profile);
    if (fitting.isPresent()) {
      warnings.accept(
          Warning.inferred(
              heading.name(),
              "%s is converted to %s%s: %s"
                  .formatted(
                      heading.name(),
                      column.unit().orElseThrow(),
                      Report.INFERRED_BY_VALUES_PHRASE,
                      example(profile, fitting.get()))));
      return fitting;
    }
    if (profile.values().filter(value -> !vitalSign.isPossibleValue(value)).distinct().count()
        > 3) {
      warnings.accept(
          Warning.other(
              "most values of %s are not possible for %s: it has another unit or meaning, and is not checked"
                  .formatted(heading.name(), vitalSign.name())));
      return Optional.empty();
    }
    return Optional.of(Field.Scale.NONE);
  }

  /// Whether a column's valid range is one of the built-in ones. The distinction matters because a
  /// range that the user has set is applied even if most values fall outside it.
  private static boolean hasBuiltInRange(Column column) {
    return column.min().isPresent()
        && column.outside().isEmpty()
        && BuiltIn.STANDARD.columns().stream()
            .anyMatch(
                usual -> usual.min().equals(column.min()) && usual.max().equals(column.max()));
  }

  /// Finds a conversion that brings most values into the expected range: 40 to 100% for a
  /// saturation, or 28 to 43 °C for a temperature. No other sign's range is narrow enough for this.
  private static Optional<Field.Scale> scale(String unit, ColumnProfile profile) {
    boolean percent = unit.equals("%");
    if (!percent && !unit.equals("°c")) {
      return Optional.empty();
    }
    return Stream.concat(Stream.of(percent ? FROM_FRACTION : FROM_KELVIN), SCALES.stream())
        .filter(scale ->
            profile.mostValuesMatch(value ->
                scale.apply(value) >= (percent ? 40 : 28)
                    && scale.apply(value) <= (percent ? 100 : 43)))
        .findFirst();
  }

  private static String example(ColumnProfile profile, Field.Scale scale) {
    double value = profile.values().findFirst().orElseThrow();
    return CsvWriter.plain(value) + " becomes " + CsvWriter.plain(scale.apply(value));
  }

  /// Whether most temperatures, in °C or °F, are too low for a person. This happens when a watch
  /// records the air temperature under the name `temperature`.
  private static boolean isFarTooLow(Field field, ColumnProfile profile) {
    return field.scale().equals(Field.Scale.NONE)
        && field.column().news2().equals(Optional.of(Column.Parameter.TEMPERATURE))
        && (profile.mostlyBetween(10, 34) || profile.mostlyBetween(50, 93));
  }

  /// Whether most of a column's values are typical of its vital sign. A column whose values are
  /// converted by a scale always counts as typical.
  private static boolean isTypical(Field field, ColumnProfile profile) {
    return !field.scale().equals(Field.Scale.NONE)
        || profile.mostValuesMatch(value -> isTypical(field.column(), value));
  }

  /// Whether the values are plausible for a critically ill person. Such values must not prevent a
  /// vital sign from being recognized.
  private static boolean isPlausibleInCriticalIllness(Field field, ColumnProfile profile) {
    return switch (field.column().news2().orElse(null)) {
      case PULSE, SYSTOLIC -> profile.mostlyBetween(15, 300);
      case SPO2 -> profile.mostlyBetween(20, 100);
      case RESPIRATION -> profile.mostlyBetween(2, 90);
      case TEMPERATURE ->
          profile.mostlyBetween(28, 45) && !WEARABLE_NAME.matcher(field.source()).find();
      case OXYGEN, CONSCIOUSNESS -> false;
      case null -> profile.mostlyBetween(15, 250);
    };
  }

  /// Whether a value is typical of a vital sign. The sign is identified by its parameter in NEWS2
  /// (the National Early Warning Score). Signs that NEWS2 doesn't score, such as the diastolic
  /// pressure, share one range.
  static boolean isTypical(Column vitalSign, double value) {
    return switch (vitalSign.news2().orElse(null)) {
      case PULSE -> value >= 30 && value <= 220;
      case RESPIRATION -> value >= 3 && value <= 70;
      case SPO2 -> value >= 70 && value <= 100;
      case SYSTOLIC -> value >= 60 && value <= 260;
      case TEMPERATURE -> (value >= 34 && value <= 43) || (value >= 93 && value <= 110);
      case OXYGEN, CONSCIOUSNESS -> false;
      case null -> value >= 35 && value <= 180;
    };
  }
}
