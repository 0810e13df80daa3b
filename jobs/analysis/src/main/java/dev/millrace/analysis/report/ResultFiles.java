package dev.millrace.analysis.report;

import java.util.List;

/// The names of the files in a recording's result folder, apart from charts and pictures.
public final class ResultFiles {
  /// The table of rejected rows, which every result has.
  public static final String REJECTS = "rejects.csv";

  /// The tables that not every result has.
  public static final List<String> OPTIONAL =
      List.of(
          "cleaned.csv",
          "changes.csv",
          "windows.csv",
          "gaps.csv",
          "grid.csv",
          "episodes.csv",
          "news2.csv",
          "beats.csv",
          "variability.csv",
          "annotations.csv");

  private ResultFiles() {}

  /// Whether an analysis may write a file with this name.
  public static boolean isStandard(String name) {
    return name.equals(Report.FILE) || name.equals(REJECTS) || OPTIONAL.contains(name);
  }
}
