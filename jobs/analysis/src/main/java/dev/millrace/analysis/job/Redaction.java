package dev.millrace.analysis.job;

import dev.millrace.analysis.layout.TableRedaction;
import dev.millrace.analysis.signal.HeaderAge;
import dev.millrace.analysis.signal.SignalRedaction;
import dev.millrace.analysis.signal.Signals;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// Decides whether, and in what form, a recording may be sent to a volunteer (a PC outside the
/// cluster that contributes CPU time). Signal files are sent in redacted form, and a table is sent
/// unchanged if it is anonymous. Everything else stays in the cluster, including signal files that
/// can't be redacted, such as an EDF file with annotations. Some template settings also keep a
/// recording in the cluster (see [#redact]).
public final class Redaction {
  private static final int FIRST_LINES = 2000;

  private Redaction() {}

  /// Whether the beginning of a recording already shows that it can't be sent to a volunteer. A
  /// result of false isn't final: before sending a table, the gateway checks all of it, and may
  /// still withhold it.
  ///
  /// @param files the recording's files, with the main file first
  public static boolean staysInCluster(List<Source> files, Template template) {
    try {
      return redact(files, template, FIRST_LINES, () -> {}).isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the files in the form in which they may leave the cluster. Returns empty if they must
  /// stay in the cluster or can't be read. They always stay if the template (the analysis settings)
  /// has a `person` setting, or settings for individual files.
  ///
  /// @param maxLines how many lines of a table, or data records of a signal file, to inspect
  static Optional<List<Source>> redact(
      List<Source> files, Template template, long maxLines, Runnable cancellationCheck)
      throws IOException {
    if (!template.person().isEmpty() || template.files().isPresent()) {
      return Optional.empty();
    }
    try {
      if (Signals.isMainFile(files.getFirst().name())) {
        // Redaction removes the age, so a volunteer wouldn't notice that the template doesn't fit.
        return HeaderAge.mismatch(files.getFirst(), template).isPresent()
            ? Optional.empty()
            : SignalRedaction.redact(files, maxLines);
      }
      return files.size() == 1
              && TableRedaction.isAnonymous(files.getFirst(), template, maxLines, cancellationCheck)
          ? Optional.of(files)
          : Optional.empty();
    } catch (UnreadableTableException | AmbiguousFileException _) {
      return Optional.empty();
    }
  }
}
