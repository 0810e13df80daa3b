package dev.millrace.analysis.template;

/// A setting that holds only for some files.
///
/// @param match the name of a file, or the end of its path. `*` stands for any characters
public record FileAnswer(String match, String setting, String value) {
  public boolean holdsFor(String path) {
    String[] parts = ("/" + match).split("\\*", -1);
    String text = "/" + path;
    if (!text.endsWith(parts[parts.length - 1])) {
      return false;
    }
    int end = text.length() - parts[parts.length - 1].length();
    for (int i = parts.length - 2; i >= 0 && end >= 0; i--) {
      end = text.lastIndexOf(parts[i], end - parts[i].length());
    }
    // A name alone is not compared with folders.
    return end >= (match.contains("/") ? 0 : text.lastIndexOf('/'));
  }
}
