package dev.millrace.mount;

import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.function.Predicate;

/// Keeps a [BucketTree] consistent with jobs that read and change the same folder. A job sees only
/// what is stored, and the tree caches names for a second, so the caller runs [#storeOpenFiles]
/// before a job and [#refresh] after it. Thread-safe.
public final class TreeSync {
  private final LocalNames local;
  private final LookupCache lookupCache;

  TreeSync(LocalNames local, LookupCache lookupCache) {
    this.local = local;
    this.lookupCache = lookupCache;
  }

  /// Stores the unsaved changes of the open files that are at most `maxBytes` long and whose paths
  /// match `pathFilter`.
  public void storeOpenFiles(long maxBytes, Predicate<String> pathFilter) {
    local
        .filesUnder("")
        .forEach((path, file) -> {
          if (file.hasUnsavedChanges()
              && file.entry().sizeBytes() <= maxBytes
              && pathFilter.test(path)) {
            file.storeUnlessFailed();
          }
        });
  }

  /// Makes changes in the store visible immediately, including in open files that have no unsaved
  /// changes.
  ///
  /// @param changed the changed paths. A path that is empty or ends with `/` stands for everything
  ///   below it
  public void refresh(List<String> changed) {
    if (changed.stream().anyMatch(TreeSync::isFolder)) {
      lookupCache.forgetAll();
    }
    for (String path : changed) {
      // A folder appears with its first file, and disappears with its last.
      for (String at = path; !at.isEmpty(); at = TreePaths.parent(at)) {
        lookupCache.forget(at);
      }
    }
    lookupCache.forget("");
    local
        .filesUnder("")
        .forEach((path, file) -> {
          if (changed.stream()
              .anyMatch(one -> isFolder(one) ? path.startsWith(one) : path.equals(one))) {
            file.showNewest();
          }
        });
  }

  private static boolean isFolder(String path) {
    return path.isEmpty() || path.endsWith("/");
  }

  /// Gives an open, empty file the bytes of a stored version without transferring them.
  ///
  /// @return false if no such file is open at this path
  public boolean fillEmptyFile(String path, ObjectRef source) {
    return local.file(path).map(file -> file.fillIfEmpty(source)).orElse(false);
  }
}
