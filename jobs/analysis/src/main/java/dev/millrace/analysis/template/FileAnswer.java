package dev.millrace.analysis.template;

/// A setting of an analysis [Template] that applies only to some files, as given by `--answer
/// FILE:SETTING=VALUE`.
///
/// @param match a file name, or the end of a path. `*` matches any characters
public record FileAnswer(String match, String setting, String value) {
  /// Whether `match` fits the end of a path. For example, `bed*.csv` applies to `ward/bed7.csv`,
  /// but not to `ward/oldbed7.csv`.
  public boolean appliesTo(String path) {
    // Match the literal parts between the stars from right to left. The added slashes make the
    // first part match only at the start of a file or folder name. `end` is where the most recently
    // matched part begins, or -1 if it wasn't found.
    String[] parts = ("/" + match).split("\\*", -1);
    String text = "/" + path;
    if (!text.endsWith(parts[parts.length - 1])) {
      return false;
    }
    int end = text.length() - parts[parts.length - 1].length();
    for (int i = parts.length - 2; i >= 0 && end >= 0; i--) {
      end = text.lastIndexOf(parts[i], end - parts[i].length());
    }
    // A pattern without a slash must match within the file name, not the folders.
    return end >= (match.contains("/") ? 0 : text.lastIndexOf('/'));
  }
}
