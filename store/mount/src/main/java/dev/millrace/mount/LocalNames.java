package dev.millrace.mount;

import static dev.millrace.mount.Errno.ENOSPC;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Tracks the names that a FUSE mount of the store must show even if the store doesn't list them:
///
/// - Open files, which may not have been stored yet.
/// - Empty folders that couldn't be stored, or that the user has created but may not list.
///
/// It also counts the references to each open file. A file that is deleted while it is open
/// (`removed()`) is tracked until its last reference is released, but no longer appears in
/// listings. Paths are relative to the mount, whose root is the empty string. Thread-safe.
final class LocalNames {
  private static final int MAX_FOLDERS = 200_000;

  @GuardedBy("this")
  private final NavigableMap<String, OpenFile> files = new TreeMap<>();

  @GuardedBy("this")
  private final Map<OpenFile, Use> uses = new HashMap<>();

  @GuardedBy("this")
  private final NavigableSet<String> folders = new TreeSet<>();

  /// An open file's current path, and the number of references to it.
  private record Use(String path, int count) {}

  synchronized Optional<OpenFile> file(String path) {
    return Optional.ofNullable(files.get(path));
  }

  /// The open files at any depth under a folder, by path.
  synchronized Map<String, OpenFile> filesUnder(String folder) {
    return Map.copyOf(under(folder));
  }

  /// Acquires a reference to the file at a path, if it is open.
  synchronized Optional<OpenFile> acquire(String path) {
    return file(path).map(open -> acquire(path, () -> open));
  }

  /// Acquires a reference to the file at a path. If the file isn't open yet, `opener` creates it,
  /// and must not block.
  synchronized OpenFile acquire(String path, Supplier<OpenFile> opener) {
    OpenFile file = files.computeIfAbsent(path, _ -> opener.get());
    uses.merge(file, new Use(path, 1), (use, _) -> new Use(path, use.count() + 1));
    return file;
  }

  /// Releases a reference. Releasing the last one closes the file.
  synchronized void release(OpenFile file) {
    Use use = uses.remove(file);
    if (use != null && use.count() > 1) {
      uses.put(file, new Use(use.path(), use.count() - 1));
    } else if (use != null) {
      files.remove(use.path(), file);
      file.close();
    }
  }

  /// Lists the open file at `from`, if there is one, under `to` instead, and returns it. The caller
  /// must tell the file its new path.
  synchronized Optional<OpenFile> moveFile(String from, String to) {
    OpenFile file = files.remove(from);
    if (file != null) {
      files.put(to, file);
      uses.computeIfPresent(file, (_, use) -> new Use(to, use.count()));
    }
    return Optional.ofNullable(file);
  }

  /// Returns the open files that are directly in a folder.
  synchronized List<OpenFile> filesIn(String folder) {
    return under(folder).entrySet().stream()
        .filter(open -> TreePaths.parent(open.getKey()).equals(folder))
        .map(Map.Entry::getValue)
        .toList();
  }

  synchronized boolean isFolder(String path) {
    return folders.contains(path) || hasNamesUnder(path);
  }

  synchronized boolean hasNamesUnder(String folder) {
    return under(folder).values().stream().anyMatch(file -> !file.removed())
        || !foldersUnder(folder).isEmpty();
  }

  /// Adds the local names in a folder to `names`, the store's listing of that folder. A deeper path
  /// contributes its first component: in the folder `a`, the file `a/b/c` adds the subfolder `b`.
  synchronized void addTo(Map<String, Entry.Kind> names, String folder) {
    int start = folder.isEmpty() ? 0 : folder.length() + 1;
    under(folder)
        .forEach((path, file) -> {
          if (file.removed()) {
            return;
          }
          if (path.indexOf('/', start) >= 0) {
            names.put(firstName(path, start), Entry.Kind.FOLDER);
          } else {
            names.put(path.substring(start), file.entry().kind());
          }
        });
    foldersUnder(folder).forEach(path -> names.put(firstName(path, start), Entry.Kind.FOLDER));
  }

  /// Returns the path component that begins at the index `start`.
  private static String firstName(String path, int start) {
    int end = path.indexOf('/', start);
    return path.substring(start, end < 0 ? path.length() : end);
  }

  synchronized void addFolder(String path) {
    if (folders.size() >= MAX_FOLDERS) {
      throw ENOSPC.errnoException();
    }
    folders.add(path);
  }

  synchronized void dropFolder(String path) {
    folders.remove(path);
  }

  /// Moves a folder with all local names in it.
  synchronized void moveFolder(String from, String to) {
    for (String path : List.copyOf(under(from).keySet())) {
      String moved = to + path.substring(from.length());
      moveFile(path, moved).filter(file -> !file.removed()).ifPresent(file -> file.moveTo(moved));
    }
    for (String path : List.copyOf(foldersUnder(from))) {
      folders.remove(path);
      folders.add(to + path.substring(from.length()));
    }
    if (folders.remove(from)) {
      folders.add(to);
    }
  }

  /// Returns a view of the open files whose paths start with `folder/`. The range ends at
  /// `folder0`, because `0` is the character after `/`.
  @GuardedBy("this")
  private SortedMap<String, OpenFile> under(String folder) {
    return folder.isEmpty() ? files : files.subMap(folder + "/", folder + "0");
  }

  @GuardedBy("this")
  private SortedSet<String> foldersUnder(String folder) {
    return folder.isEmpty() ? folders : folders.subSet(folder + "/", folder + "0");
  }
}
