package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Where the log of a Delta table lies, as seen from its files.
public final class DeltaNames {
  /// The folder of the log, in the folder of its table.
  public static final String LOG = "_delta_log/";

  /// The folders of a table whose files do not have its rows.
  public static final List<String> INTERNAL = List.of(LOG, "_change_data/");

  private static final Pattern COMMIT = Pattern.compile("(?s)(.*/|)" + LOG + "00\\d{18}\\.json");

  private static final Pattern LOG_FILE =
      Pattern.compile("(?s)(.*/|)" + LOG + "(?:\\d{20}|_sidecars/)[^/]*\\.(?:json|parquet)");

  private DeltaNames() {}

  /// Whether a relative path leads through one of the [#INTERNAL] folders.
  public static boolean isInternal(String path) {
    return INTERNAL.stream().anyMatch(folder -> ("/" + path).contains("/" + folder));
  }

  /// The folder of the table, if the key is a commit in its log.
  public static Optional<String> tableOfCommit(String key) {
    return Optional.of(COMMIT.matcher(key)).filter(Matcher::matches).map(it -> it.group(1));
  }

  /// The folder of the table, if the key is a commit, a checkpoint or a sidecar in its log.
  public static Optional<String> tableOfLogFile(String key) {
    return Optional.of(LOG_FILE.matcher(key)).filter(Matcher::matches).map(it -> it.group(1));
  }

  /// The path that a log writes as a URI.
  ///
  /// @throws IllegalArgumentException for a broken escape
  public static String decode(String uri) {
    return URLDecoder.decode(uri.replace("+", "%2B"), UTF_8);
  }

  /// The folders of the tables to which a key or a prefix may belong: its own folder, and those
  /// above partitions such as `ward=A/`.
  public static List<String> roots(String path) {
    List<String> roots = new ArrayList<>(List.of(path.substring(0, path.lastIndexOf('/') + 1)));
    while (roots.getLast().matches("(?s).*=[^/]*/")) {
      String partition = roots.getLast();
      roots.add(partition.substring(0, partition.lastIndexOf('/', partition.length() - 2) + 1));
    }
    return roots;
  }
}
