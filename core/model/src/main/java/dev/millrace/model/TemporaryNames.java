package dev.millrace.model;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Recognises the temporary names that editors, browsers and copy tools use for files that they are
/// still writing.
public final class TemporaryNames {
  /// Matches names such as `.hidden`, `~$report.docx`, `#notes#`, `notes~` and `data.csv.part`, and
  /// a few fixed names that operating systems and tools create.
  private static final Pattern NAME =
      Pattern.compile(
          "(?is)(?:\\.|~\\$).*|#.*#|.*(?:~|\\.(?:tmp|temp|part|partial|filepart|crdownload|download|swp|_COPYING_))"
              + "|_temporary|Thumbs\\.db|desktop\\.ini");

  private TemporaryNames() {}

  /// Whether the file name, or any folder name in its path, is a temporary name.
  public static boolean occurIn(String path) {
    return Stream.of(path.split("/", -1)).anyMatch(NAME.asMatchPredicate());
  }
}
