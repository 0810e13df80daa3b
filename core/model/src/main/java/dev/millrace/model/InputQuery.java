package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// The properties of a SQL query over a job's inputs that are needed to name its outputs.
///
/// @param format the result format, which is also the output's file extension
/// @param summary whether a rule runs the query once over all files instead of once per file
public record InputQuery(String format, boolean summary) {
  /// The placeholder for the job's inputs in a query.
  public static final String INPUTS = "{}";

  /// The name of the instruction flag that requests a summary query.
  public static final String SUMMARY = "summary";

  /// Returns the query of a program. Returns empty if the program is not a query, or if its SQL
  /// refers to files by name instead of using the `{}` placeholder.
  public static Optional<InputQuery> of(Program program) {
    if (!(program instanceof Program.Instruction instruction)
        || !instruction.isQuery()
        || value(instruction.arguments(), "--query")
            .filter(sql -> sql.contains("'" + INPUTS + "'"))
            .isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new InputQuery(
            value(instruction.arguments(), "--format").orElse("csv"),
            instruction.arguments().contains("--" + SUMMARY)));
  }

  private static Optional<String> value(List<String> words, String option) {
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).startsWith(option + "=")) {
        return Optional.of(words.get(i).substring(option.length() + 1));
      }
      if (words.get(i).equals(option) && i + 1 < words.size()) {
        return Optional.of(words.get(i + 1));
      }
    }
    return Optional.empty();
  }

  /// Returns the output path for an input. It removes a known table extension and any compression
  /// suffix after it, and appends the result format. For the format `csv`, `a.tsv.gz` gives
  /// `a.csv`, but `a.log` gives `a.log.csv`.
  ///
  /// @param label the input's path
  String output(String label) {
    return label.replaceFirst(
            "(?i)(?<=[^/])\\.(?:[ct]sv|txt|xlsx|jsonl?|ndjson|parquet)(?:\\.gz|\\.zst|\\.bz2)?$",
            "")
        + "."
        + format;
  }
}
