package dev.millrace.model;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The names under which editors, browsers and copying tools write a file that is not finished.
public final class TemporaryNames {
  private static final Pattern NAME =
      Pattern.compile(
          "(?is)(?:\\.|~\\$).*|#.*#|.*(?:~|\\.(?:tmp|temp|part|partial|filepart|crdownload|download|swp|_COPYING_))"
              + "|_temporary|Thumbs\\.db|desktop\\.ini");

  private TemporaryNames() {}

  /// Whether a file, or one of the folders in its path, has such a name.
  public static boolean occurIn(String path) {
    return Stream.of(path.split("/", -1)).anyMatch(NAME.asMatchPredicate());
  }
}
