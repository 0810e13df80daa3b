package dev.millrace.analysis.table;

import dev.millrace.analysis.template.Column;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of a column in a file, and its unit.
///
/// @param written the whole text of the cell
record Heading(String written, String name, Optional<String> unit) {
  private static final Pattern WITH_UNIT = Pattern.compile("(.+?) ?[\\[(]([^\\[(]*)[\\])]");
  private static final Pattern UNIT =
      Pattern.compile(
          "/min|%|°[cf]|k|mmhg|kpa|cmh2o|hz|[mμu]?v|mg/dl|mmol/l|ms|s|min|h|[hmsdy:./-]{5,}");

  /// Takes a unit from brackets at the end, as in `HR [bpm]`.
  static Heading of(String cell) {
    String text = cell.length() > 200 ? cell.substring(0, 200) : cell;
    Matcher match = WITH_UNIT.matcher(text);
    return match.matches()
        ? new Heading(text, match.group(1).strip(), Optional.of(match.group(2).strip()))
        : new Heading(text, text, Optional.empty());
  }

  /// Takes a well-known unit from the end of the name, as in `HR_bpm`.
  Optional<Heading> withUnitFromName() {
    int cut = Math.max(name.lastIndexOf('_'), name.lastIndexOf(' '));
    String suffix = name.substring(cut + 1);
    return cut > 0
            && unit.isEmpty()
            && !suffix.equalsIgnoreCase("min")
            && knownUnit(suffix).isPresent()
        ? Optional.of(new Heading(written, name.substring(0, cut), Optional.of(suffix)))
        : Optional.empty();
  }

  Heading withUnit(String other) {
    return other.isEmpty() ? this : new Heading(written, name, Optional.of(bare(other)));
  }

  private static String bare(String unit) {
    return unit.replaceAll("[\\[\\]()]", "");
  }

  boolean is(String other) {
    String folded = Column.fold(other);
    return folded.equals(Column.fold(name)) || folded.equals(Column.fold(written));
  }

  /// Whether the folded name matches a regular expression.
  boolean matches(String names) {
    return Column.fold(name).matches(names);
  }

  /// One spelling for each well-known unit. Absent for any other text.
  static Optional<String> knownUnit(String written) {
    String unit =
        Normalizer.normalize(bare(written), Normalizer.Form.NFKC)
            .toLowerCase(Locale.ROOT)
            .replace(" ", "")
            .replaceFirst("^(?:.*/min.*|.*permin.*|min.{1,2}1|(?:b|r|br)?pm)$", "/min")
            .replaceFirst("^(?:°|o|deg)?([cf])(?:elsius|ahrenheit)?$", "°$1")
            .replaceFirst("^(?:percent|pct)$", "%")
            .replaceFirst("^(?:msec|millis(?:econds?)?)$", "ms")
            .replaceFirst("^sec(?:ond)?s?$", "s")
            .replaceFirst("^min(?:ute)?s?$", "min")
            .replaceFirst("^hours?$", "h");
    return UNIT.matcher(unit).matches() ? Optional.of(unit) : Optional.empty();
  }
}
