package dev.millrace.model;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Treats keys as file paths. A folder path is either empty or ends with `/`.
public final class KeyPaths {
  /// A short file extension, with any compression suffix, such as `.txt` or `.csv.gz`. A dot at the
  /// start of a name, as in `.env`, doesn't begin an extension.
  private static final Pattern EXTENSION =
      Pattern.compile("(?<=[^/])\\.\\w{1,5}(?:\\.gz|\\.zst)?$");

  private KeyPaths() {}

  /// The folder that contains a file or a folder.
  public static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
  }

  /// The name of a file or a folder, without a `/`.
  public static String name(String path) {
    return path.substring(parent(path).length()).replace("/", "");
  }

  /// The deepest folder that holds all of these files and folders.
  public static String commonParent(Stream<String> paths) {
    return paths.map(KeyPaths::parent).reduce(KeyPaths::common).orElse("");
  }

  /// The names that files and folders get when they are collected in one folder, in the same order.
  /// If any two have the same name, all keep their paths below their common parent: `lab/m1/w.csv`
  /// and `lab/m2/w.csv` become `m1/w.csv` and `m2/w.csv`. Folder names end with `/`.
  public static List<String> distinctNames(List<String> paths) {
    List<String> names = paths.stream().map(it -> it.substring(parent(it).length())).toList();
    if (Set.copyOf(names).size() == names.size()) {
      return names;
    }
    int common = commonParent(paths.stream()).length();
    return paths.stream().map(it -> it.substring(common)).toList();
  }

  /// Inserts a number before the file extension, as in `notes (2).txt`. Number 1 leaves the path
  /// unchanged.
  public static String numbered(String path, int number) {
    return number == 1 ? path : withSuffix(path, " (" + number + ")");
  }

  /// Inserts text before the file extension.
  public static String withSuffix(String path, String suffix) {
    int at = stem(path).length();
    return path.substring(0, at) + suffix + path.substring(at);
  }

  /// Returns the path without its file extension or trailing `/`.
  public static String stem(String path) {
    Matcher ending = EXTENSION.matcher(path);
    return path.substring(
        0, path.endsWith("/") ? path.length() - 1 : ending.find() ? ending.start() : path.length());
  }

  private static String common(String one, String other) {
    String folder = one;
    while (!other.startsWith(folder)) {
      folder = parent(folder);
    }
    return folder;
  }
}
