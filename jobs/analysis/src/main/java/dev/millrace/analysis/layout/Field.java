package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Column;
import dev.millrace.tables.Numbers;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One vital sign or other item of data in a table, together with its rules (valid range,
/// thresholds and NEWS2 early warning scoring).
///
/// @param source the field's name in the file
/// @param column the field's name, unit and limits, in the form that a template uses
/// @param scale converts a number in the file to the column's unit
/// @param listed whether the template (the analysis settings) lists the field under the name that
///   the file uses
public record Field(String source, Column column, Use use, Scale scale, boolean listed) {
  private static final String PART = "(\\d{1,3}(?:\\.\\d+)?|-{1,3})";
  private static final Pattern PRESSURES =
      Pattern.compile(
          "(?i)" + PART + " ?/ ?" + PART + "(?: ?[(/] ?" + PART + "\\)?)?(?: ?mm ?hg)?");

  /// Matches a list of numbers that is in brackets (`[65, 85]`), is separated by semicolons or bars
  /// (`65;85`), or consists of decimals (`65.0, 85.0`).
  private static final Pattern LIST =
      Pattern.compile(
          "\\[[-\\d., ;|]++]|[-\\d., ]++[;|][-\\d., ;|]*+|(?:-?\\d++\\.\\d++(?:, ?| |$))++");

  /// How a field's cells are processed.
  public enum Use {
    /// Numbers are analysed for windows, gaps and episodes, and text is kept as it is.
    VALUES,
    /// A yes-or-no column about supplemental oxygen, in which `N` means "no" rather than "nasal
    /// cannula".
    YES_OR_NO,
    /// Each cell has a value followed by a quality indicator, which is ignored.
    FIRST_NUMBER,
    /// A lead of an ECG, in which heartbeats are detected.
    LEAD,
    /// A waveform, whose samples are charted and counted.
    WAVE,
    /// RR intervals (the times between heartbeats) in milliseconds.
    MILLISECOND_INTERVALS,
    /// RR intervals in seconds.
    SECOND_INTERVALS,
    /// A row counter. It is ignored when checking whether two rows are duplicates.
    ROW_NUMBER;

    public boolean isRrIntervals() {
      return this == MILLISECOND_INTERVALS || this == SECOND_INTERVALS;
    }
  }

  /// A linear conversion.
  public record Scale(double factor, double offset) {
    static final Scale NONE = new Scale(1, 0);

    /// Converts a pressure to mmHg.
    static final Scale FROM_KPA = new Scale(7.5, 0);

    public double apply(double value) {
      return factor == 1 && offset == 0 ? value : Math.rint((value * factor + offset) * 1e6) / 1e6;
    }
  }

  static Field plain(Heading heading, Column.Type type, Use use) {
    return new Field(
        heading.written(),
        Column.plain(heading.name(), heading.unit(), type),
        use,
        Scale.NONE,
        false);
  }

  Field withName(String name) {
    return new Field(
        source, column.withNameAndUnit(name, column.unit(), limit -> limit), use, scale, listed);
  }

  Field usedAs(Use other) {
    return new Field(source, column, other, scale, listed);
  }

  /// The unit that a cell may repeat after its number, as in `72 bpm`.
  public Optional<String> unitInCells() {
    return scale.equals(Scale.FROM_KPA) ? Optional.of("kPa") : column.unit();
  }

  public boolean hasRules() {
    return Stream.of(column.min(), column.max(), column.low(), column.high(), column.news2())
        .anyMatch(Optional::isPresent);
  }

  /// Splits a cell such as `65.0;85.0` or `[65, 85]` into its numbers. Returns an empty list for
  /// any other cell.
  public static List<String> numbers(String cell) {
    if (!LIST.matcher(cell).matches()) {
      return List.of();
    }
    List<String> parts =
        Stream.of(
                cell.split(
                    cell.indexOf(';') >= 0 || cell.indexOf('|') >= 0 ? "[\\[\\];|]" : "[\\[\\], ]",
                    -1))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .toList();
    return parts.stream().allMatch(Numbers::isNumber) ? parts : List.of();
  }

  /// Splits a blood pressure such as `120/80 (93)` into its two or three parts. Returns an empty
  /// list for any other cell.
  public static List<String> pressures(String cell) {
    Matcher match = PRESSURES.matcher(cell);
    return match.matches()
        ? IntStream.rangeClosed(1, match.group(3) == null ? 2 : 3).mapToObj(match::group).toList()
        : List.of();
  }
}
