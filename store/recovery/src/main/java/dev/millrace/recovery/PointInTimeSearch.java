package dev.millrace.recovery;

import dev.millrace.recovery.CopyHistory.Place;
import java.util.Optional;

/// Finds the position in the catalog's log that corresponds to a point in time, in a single pass.
/// Not thread-safe.
///
/// Each entry and checkpoint has a timestamp, but clocks get changed or are wrong for a while, so
/// no single timestamp is reliable. Ideally, all entries up to the chosen position are no later
/// than the requested time, and all entries after it are later. An entry that is on the wrong side
/// *contradicts* the position. The result is the position that the fewest entries contradict, and
/// the last such position in a tie. Timestamps in the future are ignored.
///
/// For example, with the timestamps 1, 9, 2, 3, 8, 9 and the requested time 5, the result is the
/// entry with timestamp 3. Only the first 9 contradicts it.
final class PointInTimeSearch {
  private final long wantedMillis;
  private final long nowMillis;

  /// `earlier` minus `later`. Moving the position past an earlier entry removes one contradiction,
  /// and moving it past a later entry adds one, so the best position has the highest balance.
  private long balance;

  private long bestBalance;

  /// The number of entries so far whose timestamps are at or before the requested time.
  private long earlier;

  /// The number of entries so far whose timestamps are after it, but not in the future.
  private long later;

  private Optional<Place> best = Optional.empty();
  private long earlierAtBest;
  private long laterAtBest;

  /// @param wantedMillis the point in time to find
  /// @param nowMillis the current time
  PointInTimeSearch(long wantedMillis, long nowMillis) {
    this.wantedMillis = wantedMillis;
    this.nowMillis = Math.max(nowMillis, wantedMillis);
  }

  /// Adds the next entry or checkpoint. Call this in the order of the log.
  void next(Place place, long millis) {
    if (millis <= wantedMillis) {
      balance++;
      earlier++;
    } else if (millis <= nowMillis) {
      balance--;
      later++;
    }
    if (balance >= bestBalance) {
      bestBalance = balance;
      best = Optional.of(place);
      earlierAtBest = earlier;
      laterAtBest = later;
    }
  }

  /// Returns the best position, or empty if the best position is before the first entry.
  Optional<Place> bestPosition() {
    return best;
  }

  /// Returns the number of entries that contradict the best position.
  long contradictingEntries() {
    // The later entries up to the best position, plus the earlier entries after it.
    return laterAtBest + earlier - earlierAtBest;
  }
}
