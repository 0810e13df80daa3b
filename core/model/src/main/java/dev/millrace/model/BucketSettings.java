package dev.millrace.model;

import dev.millrace.base.Check;
import dev.millrace.base.MillraceException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/// A bucket's versioning, object lock and encryption settings. The catalog applies them to every
/// command that adds a version.
///
/// @param objectLock whether versions can be locked. Once enabled, it can't be disabled
/// @param defaultRetention applies to versions that are stored without their own retention
/// @param encryption recorded for versions that don't specify an encryption. It is never SSE-C
public record BucketSettings(
    Versioning versioning,
    boolean objectLock,
    Optional<DefaultRetention> defaultRetention,
    Encryption encryption) {
  /// The settings of a bucket that keeps every version, and locks none.
  public static final BucketSettings VERSIONED =
      new BucketSettings(Versioning.ENABLED, false, Optional.empty(), Encryption.NONE);

  public static final BucketSettings UNVERSIONED = VERSIONED.with(Versioning.OFF);

  /// How a new version affects the older versions of its key. As in S3, the *null version* is the
  /// one that was written while versioning was not enabled, and a key has at most one.
  public enum Versioning {
    /// All older versions stay.
    ENABLED,
    /// The new version or delete marker is the null version, and replaces the earlier one.
    SUSPENDED,
    /// A key has only its null version, and a delete removes that.
    OFF
  }

  /// How long new versions are locked.
  ///
  /// @param count the number of years or days, at least 1
  public record DefaultRetention(ObjectLock.Mode mode, int count, boolean years) {
    /// Caps the count so that it can't overflow a date. A larger count can't be rejected with an
    /// exception instead, because the catalog runs this code while it applies a command, and must
    /// return a result for every command.
    private static final int MAX_COUNT = 1_000_000;

    private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE);

    /// Returns the retention for a version that is stored at the given time.
    public ObjectLock.Retention from(long millis) {
      OffsetDateTime stored = Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC);
      int bounded = Math.clamp(count, 1, MAX_COUNT);
      OffsetDateTime until = years ? stored.plusYears(bounded) : stored.plusDays(bounded);
      Instant end = until.toInstant();
      return new ObjectLock.Retention(mode, (end.isAfter(LAST) ? LAST : end).toEpochMilli());
    }
  }

  public BucketSettings {
    // Object lock requires versioning, and a default retention requires object lock.
    if (objectLock ? versioning != Versioning.ENABLED : defaultRetention.isPresent()) {
      throw MillraceException.invalid(
          "object lock: it needs a bucket that keeps all versions: enable versioning");
    }
    Check.that(!encryption.byCustomer(), "a customer's key as a default");
  }

  public BucketSettings with(Versioning next) {
    return new BucketSettings(next, objectLock, defaultRetention, encryption);
  }

  public BucketSettings with(Encryption next) {
    return new BucketSettings(versioning, objectLock, defaultRetention, next);
  }

  /// Returns a copy with object lock enabled.
  public BucketSettings locking(Optional<DefaultRetention> retention) {
    return new BucketSettings(versioning, true, retention, encryption);
  }

  /// Whether a new version or delete marker replaces the null version of its key.
  public boolean replaces() {
    return versioning != Versioning.ENABLED;
  }

  /// Applies the bucket's lock and encryption defaults to a version that is stored at the given
  /// time.
  public Stored applyTo(Stored stored, long millis) {
    ObjectDetails details = stored.details();
    ObjectLock lock = objectLock ? details.lock() : ObjectLock.NONE;
    if (lock.retention().isEmpty() && defaultRetention.isPresent()) {
      lock = new ObjectLock(Optional.of(defaultRetention.get().from(millis)), lock.legalHold());
    }
    Encryption chosen =
        details.encryption().equals(Encryption.NONE) ? encryption : details.encryption();
    return lock.equals(details.lock()) && chosen.equals(details.encryption())
        ? stored
        : stored.with(details.with(lock).with(chosen));
  }
}
