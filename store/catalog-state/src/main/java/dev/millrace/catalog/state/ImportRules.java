package dev.millrace.catalog.state;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.ImportOrder;
import dev.millrace.model.ImportOrigin;
import dev.millrace.model.NotFoundErrors;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.catalog.ObjectChecks;
import dev.millrace.model.catalog.ObjectCommand;
import java.util.Optional;

/// Checks and applies the catalog commands that import versions and delete markers from another S3
/// server (the *source*), on behalf of [ObjectRules]. Each imported version records its origin,
/// including whether it has been changed (amended) in Millrace since. An import never overwrites
/// such changes.
///
/// An `ImportOrder` describes the version at the source, and specifies which version must currently
/// be the key's newest. A key's *null version* is the one that was written while S3 versioning was
/// off or suspended. A key has at most one, so importing a null version replaces the existing one.
///
/// @param lockMillis the time against which object locks are checked
record ImportRules(ObjectState state, long lockMillis) {
  Object decide(ObjectCommand.Import<?> command) {
    return switch (command) {
      case ObjectCommand.ImportObject object -> object(object);
      case ObjectCommand.ImportMarker marker -> marker(marker);
      case ObjectCommand.Promote promote -> promote(promote);
      case ObjectCommand.ImportDetails details -> details(details);
    };
  }

  private StoredVersion object(ObjectCommand.ImportObject command) {
    Bucket bucket = state.bucket(command.bucket());
    // If a version with this id already exists, the command is a repetition and changes nothing.
    if (state.find(bucket, command.key(), Optional.of(command.id())).orElse(null)
        instanceof StoredVersion repeated) {
      return repeated;
    }
    ObjectLock lock = command.stored().details().lock();
    if (!lock.equals(ObjectLock.NONE)) {
      ObjectChecks.requireObjectLock(bucket);
    }
    Stored stored = bucket.settings().applyTo(command.stored(), state.timeMillis());
    ImportOrder order = command.order();
    // `stored` may have been given the bucket's default retention. With `exactLock`, the source's
    // lock is used instead.
    var version =
        new StoredVersion(
            bucket.name(),
            command.key(),
            command.id(),
            state.nextSequence(),
            order.modifiedMillis(),
            command.exactLock() ? stored.with(stored.details().with(lock)) : stored,
            becomesNullVersion(bucket, order),
            origin(order));
    add(bucket, version, order);
    return version;
  }

  private Done marker(ObjectCommand.ImportMarker command) {
    Bucket bucket = state.bucket(command.bucket());
    ImportOrder order = command.order();
    if (state.find(bucket, command.key(), Optional.of(command.id())).isEmpty()) {
      add(
          bucket,
          new DeleteMarker(
              bucket.name(),
              command.key(),
              command.id(),
              state.nextSequence(),
              order.modifiedMillis(),
              becomesNullVersion(bucket, order),
              origin(order)),
          order);
    }
    return Done.DONE;
  }

  /// Whether the imported entry becomes its key's null version. That depends on the version id that
  /// it has at the source:
  ///
  /// - An empty id means that the source is unversioned. Like any upload, the entry then becomes a
  ///   null version unless this bucket has versioning enabled.
  /// - The id `null` means that it is a null version at the source, so it is one here too.
  /// - With any other id, it is an ordinary version.
  private static boolean becomesNullVersion(Bucket bucket, ImportOrder order) {
    return order.versionId().isEmpty()
        ? bucket.settings().replaces()
        : order.versionId().equals("null");
  }

  private Optional<ImportOrigin> origin(ImportOrder order) {
    return Optional.of(
        new ImportOrigin(
            order.source(), order.versionId(), state.timeMillis(), /* amended= */ false));
  }

  private void add(Bucket bucket, ObjectVersion version, ImportOrder order) {
    if (bucket.settings().versioning() == BucketSettings.Versioning.OFF
        && (!version.nullVersion() || version instanceof DeleteMarker)) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "bucket '" + bucket.name() + "': it does not keep versions: enable versioning");
    }
    requireCurrent(bucket, version.key(), order.current());
    Optional<ObjectVersion> replaced =
        version.nullVersion()
            ? state.find(bucket, version.key(), Optional.of(VersionId.NULL))
            : Optional.empty();
    replaced.ifPresent(old -> {
      // A version with an origin may be replaced unless it was amended here. A version without one
      // was written in Millrace, or imported by release 0.2. It may be replaced only if the import
      // lists it as the expected current version.
      boolean isExpectedCurrent = order.current().equals(Optional.of(old.id()));
      if (old.origin().map(ImportOrigin::amended).orElse(!isExpectedCurrent)) {
        throw changedLocallyError(old);
      }
      ObjectRules.requireUnlocked(old, lockMillis, /* bypassGovernance= */ false);
    });
    state.append(bucket, version);
    replaced.ifPresent(old -> state.remove(bucket, old));
  }

  /// Makes an existing version or delete marker the newest of its key.
  private Done promote(ObjectCommand.Promote command) {
    Bucket bucket = state.bucket(command.ref().bucket());
    ObjectVersion before = find(bucket, command.ref());
    requireCurrent(bucket, before.key(), Optional.of(command.current()));
    state.move(bucket, before, MoveRules.withSequence(before, state.nextSequence()));
    return Done.DONE;
  }

  /// Updates a version's tags and lock to match the source. A retention in governance mode may be
  /// shortened this way, but not one in compliance mode.
  private Done details(ObjectCommand.ImportDetails command) {
    Bucket bucket = state.bucket(command.ref().bucket());
    if (!(find(bucket, command.ref()) instanceof StoredVersion version)) {
      throw NotFoundErrors.version(command.ref());
    }
    ObjectDetails before = version.stored().details();
    // A version with an origin may be updated unless it was amended here. Without an origin, it is
    // unknown who set each tag or lock, so the update may only add to them.
    boolean onlyAdds =
        command.tags().entrySet().containsAll(before.tags().entrySet())
            && (before.lock().equals(ObjectLock.NONE) || before.lock().equals(command.lock()));
    if (version.origin().map(ImportOrigin::amended).orElse(!onlyAdds)) {
      throw changedLocallyError(version);
    }
    if (!command.lock().equals(ObjectLock.NONE)) {
      ObjectChecks.requireObjectLock(bucket);
    }
    if (!before
        .lock()
        .allows(command.lock().retention(), lockMillis, /* bypassGovernance= */ true)) {
      // The retention is the obstacle, so leave any legal hold out of the error.
      throw new ObjectLock(before.lock().retention(), /* legalHold= */ false)
          .refusal(command.ref());
    }
    state.replace(
        bucket,
        version.with(version.stored().with(before.withTags(command.tags()).with(command.lock()))));
    return Done.DONE;
  }

  private ObjectVersion find(Bucket bucket, ObjectRef ref) {
    return state
        .find(bucket, ref.key(), ref.version())
        .orElseThrow(() -> NotFoundErrors.version(ref));
  }

  private void requireCurrent(Bucket bucket, ObjectKey key, Optional<VersionId> expected) {
    if (!state.find(bucket, key, Optional.empty()).map(ObjectVersion::id).equals(expected)) {
      throw NotFoundErrors.changed(bucket.name(), key);
    }
  }

  private static MillraceException changedLocallyError(ObjectVersion version) {
    return new MillraceException(
        ErrorCode.INPUT_CHANGED,
        "version %s: it was written, tagged or locked in Millrace, so it was left unchanged: to import the source's version, first remove this one with 'millrace rm --version'"
            .formatted(version.id()));
  }
}
