package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.AncillaryColumns;
import dev.millrace.analysis.template.OptionalSigns;
import dev.millrace.analysis.template.Template;
import dev.millrace.base.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds the measurements that were never compared with any limit, such as a glucose column under
/// the standard template. They could be far from normal, so the recording can't be judged.
final class UncheckedColumns {
  private static final int MAX_ANSWERS = 6;

  private UncheckedColumns() {}

  /// Returns the reason why one person's recording can't be judged, with the remedy, or empty if
  /// none of the unchecked columns matters.
  ///
  /// @param unchecked the columns that the assessment lists as not checked
  /// @param checked the vital signs that were checked
  static Optional<String> obstacle(
      Report report, Optional<Report.Person> person, List<String> unchecked, List<String> checked) {
    Map<String, Report.Sign> signs = person.map(Report.Person::signs).orElse(Map.of());
    List<String> names =
        unchecked.stream()
            .filter(name -> !report.ignored().contains(name) && !isCoveredBySystolic(name, checked))
            .filter(name -> needsLimits(name, Optional.ofNullable(signs.get(name)), report))
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s %s not checked, because the template has no limits for %s: %s"
            .formatted(
                FindingFormatter.joinNames(FindingFormatter.shortened(names)),
                names.size() == 1 ? "was" : "were",
                names.size() == 1 ? "it" : "them",
                remedy(names.stream().limit(MAX_ANSWERS).toList())));
  }

  /// The templates for children judge a blood pressure by its systolic value, and have no limit for
  /// its mean.
  private static boolean isCoveredBySystolic(String name, List<String> checked) {
    return name.matches("[AN]?BPMean") && checked.contains(name.replace("Mean", "Sys"));
  }

  /// @param sign empty for a waveform, and for a column of notes
  private static boolean needsLimits(String name, Optional<Report.Sign> sign, Report report) {
    // A vital sign with limits but few values is listed as not checked too. However, each of its
    // values has been compared with the limits.
    if (sign.flatMap(Report.Sign::burden)
        .filter(burden -> burden.low().isPresent() || burden.high().isPresent())
        .isPresent()) {
      return false;
    }
    return sign.map(Report.Sign::values)
        .or(() -> Optional.ofNullable(report.channels().get(name)))
        .filter(values ->
            values.min().orElse(0.0) != 0
                || values.max().orElse(0.0) != 0
                || (sign.isPresent() && !AncillaryColumns.mayBeAllZeros(name, values.unit())))
        .filter(values -> !AncillaryColumns.includes(name, values.unit(), sign.isEmpty()))
        .isPresent();
  }

  private static String remedy(List<String> names) {
    List<String> known =
        names.stream().filter(name -> OptionalSigns.suggestedFor(name).isPresent()).toList();
    List<String> others = names.stream().filter(name -> !known.contains(name)).toList();
    List<String> parts = new ArrayList<>();
    if (!known.isEmpty()) {
      parts.add(
          "add "
              + answers(known, name -> OptionalSigns.suggestedFor(name).orElseThrow())
              + " for the built-in limits");
    }
    if (!others.isEmpty()) {
      parts.add(
          "set limits in a template, or add %s to go without (or, in place of none, the name of a vital sign such as BPMean)"
              .formatted(answers(others, _ -> Template.NONE)));
    }
    return String.join("; ", parts);
  }

  private static String answers(List<String> names, Function<String, String> meaning) {
    // Names are compared by their letters and digits, so an `=` in one can be left out.
    return names.stream()
        .map(name -> "columns." + name.replace('=', ' ') + "=" + meaning.apply(name))
        .map(answer -> "--answer " + ShellWords.quoted(answer))
        .collect(Collectors.joining(" "));
  }
}
