package dev.millrace.analysis.vitals;

import java.io.IOException;

/// One analysis of a table's cleaned values, such as vital sign statistics or heartbeat detection.
/// Its results depend only on those values and on the template (the analysis settings).
public interface Algorithm {
  /// Adds the values of one person at one time. Calls are ordered by person and then by time,
  /// except that the time goes back where the recording's clock was set back. Successive calls can
  /// have the same time, as waveform samples with rounded timestamps do.
  void add(Observation observation) throws IOException;

  /// Finishes the algorithm's output files, and adds its results to the report.
  void finish() throws IOException;

  /// Adds a block of evenly spaced rows. The result is the same as calling `add` for each row.
  default void addAll(String person, EvenRows rows) throws IOException {
    for (int i = 0; i < rows.count(); i++) {
      add(rows.observation(person, i));
    }
  }
}
