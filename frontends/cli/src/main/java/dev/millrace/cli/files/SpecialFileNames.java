package dev.millrace.cli.files;

import dev.millrace.model.KeyFilter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognizes, by their names, the files that `sync --watch` treats specially: completion markers,
/// database journals and temporary files. All paths are relative to the watched folder and use `/`.
final class SpecialFileNames {
  private static final Pattern MARKER =
      Pattern.compile(
          "(.*[._-])?(done|complete|completed|finished|success)(\\.txt)?"
              + "|.*complete\\.(txt|xml)|RunCompletionStatus\\.xml|final_summary.*\\.txt",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern JOURNAL =
      Pattern.compile("(.*[^/])(-wal|-shm|-journal|\\.wal)", Pattern.DOTALL);

  private static final Pattern TEMPORARY =
      Pattern.compile(
          ".*\\.(tmp|temp|part|partial|filepart|crdownload)|~\\$.*|\\.~lock\\..*#",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  private SpecialFileNames() {}

  /// Whether the file is a marker, which an instrument or program writes to announce that the
  /// folder's data is complete.
  ///
  /// @param extra matches additional marker names, or is [KeyFilter#ALL] if there are none
  static boolean isMarker(String path, KeyFilter extra) {
    String name = name(path);
    return MARKER.matcher(name).matches() || (!extra.equals(KeyFilter.ALL) && extra.accepts(name));
  }

  /// The SQLite or DuckDB database that the file belongs to, if it is named like a journal.
  static Optional<String> databaseOf(String path) {
    Matcher journal = JOURNAL.matcher(path);
    return journal.matches() ? Optional.of(journal.group(1)) : Optional.empty();
  }

  /// Whether the file is a journal or another file that its program deletes when it finishes.
  static boolean isTemporary(String path) {
    return TEMPORARY.matcher(name(path)).matches() || databaseOf(path).isPresent();
  }

  /// The file's folder, which is empty or ends with `/`.
  static String folder(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
