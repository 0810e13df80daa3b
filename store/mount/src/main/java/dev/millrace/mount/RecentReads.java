package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.model.ObjectRef;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Remembers the files most recently opened in a mount. A program copies a file by reading it and
/// writing another, so these are the candidate sources of a new file. The store is told about them,
/// so that erasing the original also finds the copy. Thread-safe.
final class RecentReads {
  private static final int MAX_ENTRIES = 256;
  private static final int MAX_CANDIDATES = 16;

  /// The sizes of the files, in the order of their last use.
  @GuardedBy("this")
  private final SequencedMap<ObjectRef, Long> sizes = new LinkedHashMap<>();

  synchronized void add(ObjectRef version, long sizeBytes) {
    sizes.putLast(version, sizeBytes);
    if (sizes.size() > MAX_ENTRIES) {
      sizes.pollFirstEntry();
    }
  }

  /// Returns the recently read files of a given size, most recent first. Empty files never count as
  /// copies.
  synchronized List<ObjectRef> ofSize(long sizeBytes) {
    return sizes.reversed().entrySet().stream()
        .filter(read -> sizeBytes > 0 && read.getValue() == sizeBytes)
        .map(Map.Entry::getKey)
        .limit(MAX_CANDIDATES)
        .toList();
  }
}
