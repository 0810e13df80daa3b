package dev.millrace.model;

import java.util.regex.Pattern;

/// Recognizes the usual names of *markers*: the files with which instruments and programs announce
/// that a folder's data is complete. A watcher and a runner must agree on them, because a watcher
/// stores a marker after the data, but not always after the other markers.
public final class MarkerNames {
  private static final Pattern MARKER =
      Pattern.compile(
          "(.*[._-])?(done|complete|completed|finished|success)(\\.txt)?"
              + "|.*complete\\.(txt|xml)|RunCompletionStatus\\.xml|final_summary.*\\.txt",
          Pattern.CASE_INSENSITIVE);

  private MarkerNames() {}

  /// Whether a file's name, without its folder, is that of a marker.
  public static boolean matches(String name) {
    return MARKER.matcher(name).matches();
  }
}
