package dev.millrace.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which copies of the catalog have expired. Their order is that of the log. The clock only
/// tells the age of a checkpoint, and when it contradicts the order, the copy counts as younger. A
/// pure function.
final class CopyAges {
  private CopyAges() {}

  /// Tells the copies before the newest old checkpoint. When no checkpoint is old, none has
  /// expired.
  ///
  /// @param horizonMillis a checkpoint up to this time is old
  /// @param nowMillis the clock's time; later times are wrong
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
    long[] made = plausible(checkpoints, nowMillis);
    for (int i = 0; i < made.length; i++) {
      if (made[i] <= horizonMillis) {
        base = checkpoints.get(i);
      }
    }
    CopyName.Checkpoint oldest = base;
    return copy -> oldest != null && before(copy, oldest);
  }

  /// A plausible time for each checkpoint. A checkpoint with a time in the future was made before
  /// the ones after it, and no checkpoint was made before earlier ones.
  private static long[] plausible(List<CopyName.Checkpoint> checkpoints, long nowMillis) {
    long[] made = new long[checkpoints.size()];
    long next = Long.MAX_VALUE;
    for (int i = made.length - 1; i >= 0; i--) {
      long said = checkpoints.get(i).madeMillis();
      made[i] = said > nowMillis ? Math.min(said, next) : said;
      next = Math.min(next, made[i]);
    }
    for (int i = 1; i < made.length; i++) {
      made[i] = Math.max(made[i], made[i - 1]);
    }
    return made;
  }

  private static boolean before(CopyName copy, CopyName.Checkpoint oldest) {
    int order = copy.lineage().compareTo(oldest.lineage());
    return order < 0
        || (order == 0
            && switch (copy) {
              case CopyName.Checkpoint checkpoint -> checkpoint.index() < oldest.index();
              case CopyName.Log log -> log.lastIndex() <= oldest.index();
            });
  }
}
