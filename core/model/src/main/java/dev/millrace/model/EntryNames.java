package dev.millrace.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Converts keys, which may contain any character, into safe archive entry names. On any operating
/// system, each entry unpacks to a distinct file inside the target folder. A path that ends with
/// `/` is a folder. The constants differ in which characters they replace with `_`.
public enum EntryNames {
  /// Replaces backslashes, and also the colons and control characters that Windows refuses.
  PORTABLE("[\\\\:\\p{Cc}]"),
  /// Replaces only the characters that could escape the target folder on Windows: backslashes and
  /// the colon of a drive letter.
  FAITHFUL("\\\\|(?<=^[A-Za-z]):(?=/)");

  /// Windows ignores dots and spaces at the end of a name, so `.. ` is `..` there.
  private static final Pattern ONLY_DOTS_AND_SPACES = Pattern.compile("[. ]*");

  private final Pattern unsafe;

  EntryNames(String unsafe) {
    this.unsafe = Pattern.compile(unsafe);
  }

  /// Returns the entry name for each path, in the same order. A safe path keeps its name unless a
  /// folder has the same name. Duplicate names get a number, as in `a (2)`.
  public List<String> of(List<String> paths) {
    List<String> names = new ArrayList<>(paths.stream().map(this::safe).toList());
    List<String> sorted = names.stream().sorted().toList();
    Set<String> originalPaths = new HashSet<>(paths);
    Set<String> taken = new HashSet<>();
    int number = 2;
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      // Folders keep their names. A file is numbered if a folder has its name, or if an earlier
      // file has taken it. A name that was altered also gives way to a path that already had it:
      // given `a:b` and `a_b`, the first becomes `a_b (2)`.
      while (!name.endsWith("/")
          && (isFolder(name, sorted)
              || (!name.equals(paths.get(i)) && originalPaths.contains(name))
              || !taken.add(name))) {
        name = names.get(i) + " (" + number++ + ")";
      }
      names.set(i, name);
    }
    return names;
  }

  /// Whether any of the `sorted` names starts with `name/`. If one does, so does the first name at
  /// or after the position of `name/`.
  private static boolean isFolder(String name, List<String> sorted) {
    String folder = name + "/";
    int found = Collections.binarySearch(sorted, folder);
    int next = found < 0 ? -found - 1 : found;
    return next < sorted.size() && sorted.get(next).startsWith(folder);
  }

  /// Returns a safe name for one path. Different paths may produce the same name.
  public String safe(String path) {
    String end = path.endsWith("/") ? "/" : "";
    String parts = unsafe.matcher(path).replaceAll("_").substring(0, path.length() - end.length());
    String name =
        Arrays.stream(parts.split("/", -1))
            .map(part -> ONLY_DOTS_AND_SPACES.matcher(part).matches() ? "_" : part)
            .collect(Collectors.joining("/", "", end));
    return name.equals(path) ? path : name;
  }
}
