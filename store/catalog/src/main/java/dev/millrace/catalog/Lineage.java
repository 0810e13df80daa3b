package dev.millrace.catalog;

import dev.millrace.base.Check;
import dev.millrace.base.Id128;

/// Identifies one history (*life*) of the catalog's log. Within a life, an index always refers to
/// the same entry. A restore, a rebuild, or reinstating a replaced catalog starts a new life, in
/// which an index may refer to a different entry.
///
/// @param life a counter that increases with each new life in the same data directory, regardless
///   of the clocks
/// @param log distinguishes logs that have the same life number
public record Lineage(long life, Id128 log) implements Comparable<Lineage> {
  /// The life number of a catalog that was created in an empty data directory, or by a release that
  /// didn't count lives.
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
