package dev.millrace.analysis.vitals;

import java.io.IOException;

/// Computes results from cleaned values. It depends on nothing but them and the template.
public interface Algorithm {
  /// Adds the next values. They arrive ordered by person and time.
  void add(Observation observation) throws IOException;

  /// Completes the files and the findings.
  void finish() throws IOException;

  /// Adds rows that are each a moment of their own.
  default void addAll(String person, EvenRows rows) throws IOException {
    for (int i = 0; i < rows.count(); i++) {
      add(rows.observation(person, i));
    }
  }
}
