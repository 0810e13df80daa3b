package dev.millrace.analysis.io;

import dev.millrace.tables.Source;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The files of one recording from a patient monitor.
///
/// @param main the main file, which is a table, an EDF file or a WFDB header
/// @param siblings looks up another file in the same folder by name
public record Recording(Source main, Function<String, Optional<Source>> siblings) {
  /// A recording of these files. The first is the main one.
  public static Recording of(List<Source> files) {
    return new Recording(
        files.getFirst(),
        name -> files.stream().filter(file -> file.name().equals(name)).findFirst());
  }

  public Optional<Source> sibling(String name) {
    return siblings.apply(name);
  }
}
