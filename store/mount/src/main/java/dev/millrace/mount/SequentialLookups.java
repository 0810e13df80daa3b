package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Limits;
import dev.millrace.base.LruMap;

/// Notices that a program looks up a folder's names in listing order, as `ls -l` does, so that the
/// mount can fetch the following names in one request. Thread-safe.
///
/// Each request fetches twice as many names as were looked up since the previous request. A fast
/// scan therefore gets 16, 32, 64 and soon 1,000 names at a time, and a slow or sparse one fetches
/// few names that expire unused.
final class SequentialLookups {
  private static final int MIN_RUN = 8;
  private static final int MAX_FOLDERS = 256;

  /// @param count how many ascending paths have been found since the last read-ahead
  private record Run(String lastPath, int count) {}

  @GuardedBy("this")
  private final LruMap<String, Run> runs = new LruMap<>(MAX_FOLDERS);

  /// Records a successful lookup, and returns how many of the following names to fetch now.
  ///
  /// @param cached whether the lookup needed no request, in which case the result is 0
  synchronized int readAheadAfter(String path, boolean cached) {
    String folder = TreePaths.parent(path);
    Run run = runs.get(folder).orElse(new Run("", 0));
    int order = path.compareTo(run.lastPath());
    int count = order < 0 ? 0 : Math.min(run.count() + Integer.signum(order), Limits.PAGE_ENTRIES);
    boolean fetch = !cached && order > 0 && count >= MIN_RUN;
    runs.put(folder, new Run(path, fetch ? 0 : count));
    return fetch ? Math.min(2 * count, Limits.PAGE_ENTRIES) : 0;
  }
}
