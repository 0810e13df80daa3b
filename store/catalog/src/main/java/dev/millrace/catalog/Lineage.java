package dev.millrace.catalog;

import dev.millrace.base.Check;
import dev.millrace.base.Id128;

/// Identifies one history of the catalog's Raft log. Within a history, an index always refers to
/// the same entry. A restore, a rebuild, a recovery from a single master, or reinstating a replaced
/// catalog starts a new history, in which an index may refer to a different entry.
///
/// @param life the history's generation number, which increases with each new history in the same
///   data directory, regardless of the clocks
/// @param log a unique id that distinguishes logs with the same generation number
public record Lineage(long life, Id128 log) implements Comparable<Lineage> {
  /// The generation number of a catalog that was created in an empty data directory, or by a
  /// release that didn't count generations.
  public static final long FIRST_LIFE = 1;

  public Lineage {
    Check.that(life >= 0, "life %d", life);
  }

  @Override
  public int compareTo(Lineage other) {
    int order = Long.compare(life, other.life);
    return order != 0 ? order : log.compareTo(other.log);
  }
}
