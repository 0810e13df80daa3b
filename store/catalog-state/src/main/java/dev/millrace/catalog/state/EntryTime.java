package dev.millrace.catalog.state;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.wire.FeatureFormat;
import java.time.Instant;
import java.util.OptionalLong;

/// The time of a catalog log entry. It has two values, so that a clock jump can't release a lock
/// early: one dates the entry's changes, and the other decides whether locks have expired. See
/// decision 18.
///
/// For example, after an unconfirmed jump from 10:00 to 12:00, an entry is dated 12:00 but checks
/// locks against 10:00. If the next entry's time is 11:59:59, it is raised to 12:00 to keep dates
/// in order. If it is 10:01 because the clock was corrected, the difference exceeds
/// [Clock#TOLERANCE], and the date is allowed to go back.
///
/// @param millis the timestamp of the entry's changes
/// @param earliestMillis a lower bound on the true time, against which locks are checked. It is
///   absent in entries written in a data format before `FeatureFormat.RELEASE_05`
public record EntryTime(long millis, OptionalLong earliestMillis) {
  public static EntryTime of(long millis) {
    return new EntryTime(millis, OptionalLong.empty());
  }

  /// Returns the time for a new log entry in the given feature format.
  public static EntryTime now(Clock clock, int format) {
    return format < FeatureFormat.RELEASE_05
        ? of(clock.currentMillis())
        : new EntryTime(clock.latestMillis(), OptionalLong.of(clock.earliestMillis()));
  }

  /// Returns the time at which the entry is executed, given the previous entry's time. Timestamps
  /// stay in order if clocks differ only slightly, but go back if the previous one was clearly
  /// wrong.
  EntryTime orderedAfter(long lastMillis) {
    boolean wasAhead =
        earliestMillis.isPresent() && lastMillis - millis > Clock.TOLERANCE.toMillis();
    return wasAhead ? this : new EntryTime(Math.max(lastMillis, millis), earliestMillis);
  }

  /// The time against which lock expiry is checked.
  long lockMillis() {
    return earliestMillis.orElse(millis);
  }

  /// Extends an OBJECT_LOCKED refusal to explain why the lock still applies although the clock has
  /// passed its expiry.
  CatalogCore.Outcome explainLockRefusal(CatalogCore.Outcome outcome) {
    return outcome instanceof CatalogCore.Outcome.Refused(ErrorCode code, String message, _)
            && code == ErrorCode.OBJECT_LOCKED
            && millis - lockMillis() > Clock.TOLERANCE.toMillis()
        ? new CatalogCore.Outcome.Refused(
            code,
            "%s (the clock has jumped or the machine was off, so locks use %s until the new time is accepted)"
                .formatted(message, Instant.ofEpochMilli(lockMillis())))
        : outcome;
  }
}
