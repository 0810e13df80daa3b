package dev.millrace.model;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.time.Instant;
import java.util.Optional;

/// The retention period and legal hold that prevent a version from being removed.
///
/// @param legalHold protects the version until the hold is lifted, regardless of the retention
public record ObjectLock(Optional<Retention> retention, boolean legalHold) {
  public static final ObjectLock NONE = new ObjectLock(Optional.empty(), false);

  public enum Mode {
    /// Callers with permission to bypass governance retention can shorten it, or remove the
    /// version.
    GOVERNANCE,
    /// No one can shorten the retention, or remove the version.
    COMPLIANCE
  }

  /// Keeps a version until the given time.
  ///
  /// @param untilMillis the end of the retention, in milliseconds since 1970
  public record Retention(Mode mode, long untilMillis) {
    /// Whether the retention is in force for a caller at the given time.
    boolean isInForce(long nowMillis, boolean bypassGovernance) {
      return untilMillis > nowMillis && (mode == Mode.COMPLIANCE || !bypassGovernance);
    }
  }

  /// Whether the lock prevents removal of the version at the given time.
  public boolean holds(long nowMillis, boolean bypassGovernance) {
    return legalHold
        || retention.filter(it -> it.isInForce(nowMillis, bypassGovernance)).isPresent();
  }

  /// Whether the retention may be changed to `next`. A retention that is in force can only be
  /// extended, and must keep its mode.
  public boolean allows(Optional<Retention> next, long nowMillis, boolean bypassGovernance) {
    return retention
        .filter(it -> it.isInForce(nowMillis, bypassGovernance))
        .map(it ->
            next.isPresent()
                && next.get().mode() == it.mode()
                && next.get().untilMillis() >= it.untilMillis())
        .orElse(true);
  }

  /// Returns OBJECT_LOCKED for a version with this lock.
  public MillraceException refusal(ObjectRef version) {
    String why =
        legalHold || retention.isEmpty()
            ? "it is under a legal hold: nothing was changed; remove the hold with an S3 client"
            : "it is locked until %s: nothing was changed; try again after the lock expires"
                .formatted(Instant.ofEpochMilli(retention.get().untilMillis()));
    return new MillraceException(
        ErrorCode.OBJECT_LOCKED, Text.printable(version.toString()) + ": " + why);
  }
}
