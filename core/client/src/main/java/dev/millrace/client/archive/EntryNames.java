package dev.millrace.client.archive;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Turns keys, which may contain anything, into names that unpack inside the target folder on any
/// system, each to a file of its own.
final class EntryNames {
  /// Separators of Windows, and control characters.
  private static final Pattern UNSAFE = Pattern.compile("[\\\\:\\p{Cc}]");

  /// Windows ignores dots and spaces at the end of a name, so `.. ` is `..` there.
  private static final Pattern NO_NAME = Pattern.compile("[. ]*");

  private EntryNames() {}

  /// The name of each path, in the same order. A path that is safe keeps its name, unless it is
  /// also a folder. A name that is taken gets a number: `a (2)`.
  static List<String> of(List<String> paths) {
    List<String> names = new ArrayList<>(paths.stream().map(EntryNames::safe).toList());
    List<String> sorted = names.stream().sorted().toList();
    Set<String> unchanged = new HashSet<>(paths);
    Set<String> taken = new HashSet<>();
    int number = 2;
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      while (isFolder(name, sorted)
          || (!name.equals(paths.get(i)) && unchanged.contains(name))
          || !taken.add(name)) {
        name = names.get(i) + " (" + number++ + ")";
      }
      names.set(i, name);
    }
    return names;
  }

  private static boolean isFolder(String name, List<String> sorted) {
    String folder = name + "/";
    int next = -Collections.binarySearch(sorted, folder) - 1;
    return next < sorted.size() && sorted.get(next).startsWith(folder);
  }

  private static String safe(String path) {
    String name =
        Arrays.stream(UNSAFE.matcher(path).replaceAll("_").split("/", -1))
            .map(part -> NO_NAME.matcher(part).matches() ? "_" : part)
            .collect(Collectors.joining("/"));
    return name.equals(path) ? path : name;
  }
}
