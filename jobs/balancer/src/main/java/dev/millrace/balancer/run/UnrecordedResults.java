package dev.millrace.balancer.run;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.TaskResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Buffers the task results that aren't yet recorded in the catalog. They are recorded in batches,
/// which keeps the number of log entries low while losing little work in a crash. Not thread-safe.
public final class UnrecordedResults {
  /// Results are recorded at once when this many are waiting.
  static final int MAX_BATCH_TASKS = 64;

  /// Results are recorded when one has waited this long.
  public static final long MAX_WAIT_NANOS = 500_000_000L;

  /// About how many bytes a batch may have in the catalog's log, unless a single result has more.
  private static final long BATCH_BYTES = ByteUnits.MIB;

  /// The estimated size in the log of one extent (a reference to a chunk of a task's output).
  private static final int EXTENT_BYTES = 32;

  private final List<TaskResult> results = new ArrayList<>();
  private long sinceNanos;
  private boolean expedited;
  private boolean dropped;

  void add(TaskResult result, long now) {
    if (results.isEmpty()) {
      sinceNanos = now;
    }
    results.add(result);
  }

  int size() {
    return results.size();
  }

  void removeIf(Predicate<TaskResult> lost) {
    results.removeIf(lost);
  }

  boolean isEmpty() {
    return results.isEmpty();
  }

  /// Whether a batch should be recorded now.
  boolean due(long now) {
    return results.size() >= MAX_BATCH_TASKS
        || (!results.isEmpty() && (expedited || now - sinceNanos >= MAX_WAIT_NANOS));
  }

  /// Whether the catalog may lack this result. After [#drop], this is true of every result, because
  /// the buffer no longer knows which ones were never recorded.
  boolean mayBeUnrecorded(TaskResult result) {
    return dropped || results.contains(result);
  }

  /// Makes the next batch due at once.
  ///
  /// @return false if that had already been requested
  boolean expedite() {
    boolean first = !expedited;
    expedited = true;
    return first;
  }

  /// Returns the oldest results, up to the size of one batch.
  List<TaskResult> batch() {
    int count = 0;
    long bytes = 0;
    while (count < Math.min(MAX_BATCH_TASKS, results.size())) {
      TaskResult result = results.get(count);
      bytes += result.state().length() + (long) EXTENT_BYTES * result.output().extents().size();
      if (count > 0 && bytes > BATCH_BYTES) {
        break;
      }
      count++;
    }
    return List.copyOf(results.subList(0, count));
  }

  /// Removes the first `count` results, which are now recorded in the catalog.
  void recorded(int count, long now) {
    results.subList(0, count).clear();
    expedited = false;
    sinceNanos = now;
  }

  /// Discards the waiting results. The chunks that their tasks wrote are garbage-collected later.
  void drop() {
    results.clear();
    dropped = true;
  }
}
