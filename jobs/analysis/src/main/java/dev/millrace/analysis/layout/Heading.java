package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of a column in a file, and its unit.
///
/// @param written the text of the cell, including any unit, cut to 200 characters
record Heading(String written, String name, Optional<String> unit) {
  private static final int MAX_CHARS = 200;
  private static final Pattern WITH_UNIT = Pattern.compile("(.+?) ?[\\[(]([^\\[(]*)[\\])]");

  /// Splits a name before its last word, which follows a separator (`HR_bpm`), starts with a
  /// percent sign (`SpO2%`) or starts with a capital letter (`pulseBpm`), except within `kPa`.
  private static final Pattern LAST_WORD =
      Pattern.compile("(.+)(?:[_ /.-]|(?=%)|(?<=\\p{Ll})(?=\\p{Lu})(?!(?<=k)Pa$))([^_ /.-]+)");

  private static final Pattern GENERIC_NAME =
      Pattern.compile(
          "(?:raw)?(?:values?|val|wert|data|signal|sig|voltage|volts?|amplitude|[muμ]v|adc|y|a|ch|channel|col|column|unnamed)?\\d*");

  /// Parses a header cell. Text in brackets at the end is the unit, as in `HR [bpm]`.
  static Heading of(String cell) {
    String text = cell.substring(0, Math.min(cell.length(), MAX_CHARS));
    Matcher match = WITH_UNIT.matcher(text);
    return match.matches()
        ? new Heading(text, match.group(1).strip(), Optional.of(match.group(2).strip()))
        : new Heading(text, text, Optional.empty());
  }

  /// Takes a well-known unit from the end of the name, as in `HR_bpm`, if there is one.
  Heading withUnitFromName() {
    Matcher match = LAST_WORD.matcher(name);
    return unit.isEmpty() && match.matches() && Units.canonical(match.group(2)).isPresent()
        ? new Heading(written, match.group(1), Optional.of(match.group(2)))
        : this;
  }

  /// Returns a copy with this unit, without its brackets. Text that is empty or has only `-` and
  /// `=` isn't a unit, and changes nothing.
  Heading withUnit(String other) {
    return other.matches("[-=]*")
        ? this
        : new Heading(written, name, Optional.of(other.replaceAll("[\\[\\]()]", "")));
  }

  /// Returns a copy with the unit that the template states, unless the file gives a known one.
  Heading withStatedUnit(Template template) {
    return withUnitFromName().unit.flatMap(Units::canonical).isPresent()
        ? this
        : template.unitOf(name).or(() -> template.unitOf(written)).map(this::withUnit).orElse(this);
  }

  /// Returns the words of the name, including any text in brackets unless that is a known unit. The
  /// units `min` and `s` are kept as words, because `min`, for example, may mean a minimum.
  NameWords words() {
    return NameWords.of(
        unit.flatMap(Units::canonical).filter(known -> !known.matches("min|s")).isPresent()
            ? name
            : written);
  }

  boolean hasName(String other) {
    String folded = Column.normalizeName(other);
    return folded.equals(Column.normalizeName(name))
        || folded.equals(Column.normalizeName(written));
  }

  /// Whether the name matches a pattern, after it has been reduced to its letters and digits in
  /// lower case: `Patient_ID` is matched as `patientid`.
  boolean matches(Pattern names) {
    return names.matcher(Column.normalizeName(name)).matches();
  }

  /// Whether the name is generic, such as `value` or `ch1`, and so does not identify the
  /// measurement.
  boolean hasGenericName() {
    return withUnitFromName().matches(GENERIC_NAME);
  }
}
