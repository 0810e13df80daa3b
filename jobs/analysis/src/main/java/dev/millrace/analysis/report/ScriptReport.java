package dev.millrace.analysis.report;

import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;

/// The results that a lab's own analysis script returned for a recording. Its texts are untrusted.
///
/// @param file the stored version of the script that ran
/// @param environment the stored version of the software environment in which it ran
/// @param runs one result for each person in the report, or a single unnamed result if there are no
///   persons. Some persons have none if the script was given up after its first runs all failed
public record ScriptReport(ObjectRef file, Optional<ObjectRef> environment, List<Run> runs) {
  /// The script's result for one person. A failed run has no figures, findings or pictures.
  ///
  /// @param findings sorted worst first
  public record Run(
      String person,
      Optional<String> failure,
      List<Figure> figures,
      List<Finding> findings,
      List<Picture> pictures) {
    public static Run failed(String person, String why) {
      return new Run(person, Optional.of(why), List.of(), List.of(), List.of());
    }
  }

  /// A named number, which is absent where the script could not compute it.
  public record Figure(String name, Optional<Double> value, String unit) {}

  public record Finding(Severity severity, String text) {}

  /// A PNG file.
  ///
  /// @param file its path in the recording's folder
  public record Picture(String file, String title) {}

  /// Returns the result for a person or, if `person` is empty, for a recording that has only
  /// waveforms.
  public Run runFor(Optional<Report.Person> person) {
    String name = person.map(Report.Person::name).orElse("");
    return runs.stream()
        .filter(run -> run.person().equals(name))
        .findFirst()
        .orElseGet(() -> Run.failed(name, "it did not run for this person"));
  }

  /// Returns the file name of the picture with the given zero-based index.
  public static String pictureFile(int index) {
    return "pictures/" + index + ".png";
  }
}
