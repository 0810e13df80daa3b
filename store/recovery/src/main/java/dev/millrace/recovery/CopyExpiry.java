package dev.millrace.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which backup copies of the catalog have expired. A copy is either a checkpoint (the full
/// state) or a range of log entries. Copies are ordered first by *lineage* (every restore starts a
/// new history of the log), and then by their position in the log.
///
/// Timestamps are used only to determine a checkpoint's age. If a checkpoint's timestamp is earlier
/// than its predecessor's, it gets the predecessor's, so a wrong clock makes it expire later rather
/// than sooner.
final class CopyExpiry {
  private CopyExpiry() {}

  /// Returns a test for the expired copies. A checkpoint is *old* if it was made at or before
  /// `horizonMillis`. The newest old checkpoint is kept, and every copy before it has expired. If
  /// no checkpoint is old, no copy has expired.
  ///
  /// @param nowMillis the current time. Later timestamps are known to be wrong
  static Predicate<CopyName> expired(Stream<CopyName> copies, long horizonMillis, long nowMillis) {
    List<CopyName.Checkpoint> checkpoints =
        copies
            .filter(CopyName.Checkpoint.class::isInstance)
            .map(CopyName.Checkpoint.class::cast)
            .sorted(
                Comparator.comparing(CopyName.Checkpoint::lineage)
                    .thenComparingLong(CopyName.Checkpoint::index))
            .toList();
    CopyName.@Nullable Checkpoint base = null;
    long[] timestamps = correctedTimestamps(checkpoints, nowMillis);
    for (int i = 0; i < timestamps.length; i++) {
      if (timestamps[i] <= horizonMillis) {
        base = checkpoints.get(i);
      }
    }
    CopyName.Checkpoint oldestKept = base;
    return copy -> oldestKept != null && before(copy, oldestKept);
  }

  /// Corrects the checkpoints' timestamps to match the log order. A timestamp in the future is
  /// lowered to that of a later checkpoint, and then each timestamp is raised to at least that of
  /// its predecessor. For example, at time 50, the timestamps 10, 99, 30, 20 first become 10, 20,
  /// 30, 20, and then 10, 20, 30, 30.
  private static long[] correctedTimestamps(List<CopyName.Checkpoint> checkpoints, long nowMillis) {
    long[] timestamps = new long[checkpoints.size()];
    long earliestLaterMillis = Long.MAX_VALUE;
    for (int i = timestamps.length - 1; i >= 0; i--) {
      long recordedMillis = checkpoints.get(i).madeMillis();
      timestamps[i] =
          recordedMillis > nowMillis
              ? Math.min(recordedMillis, earliestLaterMillis)
              : recordedMillis;
      earliestLaterMillis = Math.min(earliestLaterMillis, timestamps[i]);
    }
    for (int i = 1; i < timestamps.length; i++) {
      timestamps[i] = Math.max(timestamps[i], timestamps[i - 1]);
    }
    return timestamps;
  }

  private static boolean before(CopyName copy, CopyName.Checkpoint oldestKept) {
    int order = copy.lineage().compareTo(oldestKept.lineage());
    return order < 0
        || (order == 0
            && switch (copy) {
              case CopyName.Checkpoint checkpoint -> checkpoint.index() < oldestKept.index();
              case CopyName.Log log -> log.lastIndex() <= oldestKept.index();
            });
  }
}
