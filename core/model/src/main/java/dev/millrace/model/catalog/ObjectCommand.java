package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ImportOrder;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The commands for what S3 adds to buckets and versions. `ObjectRules` decides them. In each of
/// them, [VersionId#NULL] names the null version of a key.
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public sealed interface ObjectCommand<R> extends CatalogCommand<R> {
  /// Creates a bucket with settings. It fails as [CatalogCommand.CreateBucket] does.
  record MakeBucket(BucketName name, StoragePolicy policy, BucketSettings settings)
      implements ObjectCommand<Bucket> {}

  /// Replaces the settings of a bucket. Fails with NO_SUCH_BUCKET; with PRECONDITION_FAILED unless
  /// it has the expected settings; with INVALID_ARGUMENT for turning off object lock or versioning.
  record Configure(BucketName name, BucketSettings expected, BucketSettings next)
      implements ObjectCommand<Bucket> {}

  /// Commits a version as [CatalogCommand.CommitVersion] does, on a condition of S3. Fails with
  /// NO_SUCH_KEY when the condition needs a version and there is none; with INVALID_ARGUMENT for a
  /// lock in a bucket without object lock.
  ///
  /// @param source the version whose chunks it shares. Fails with NO_SUCH_VERSION when that is gone
  /// @param restores whether it comes back from a backup, and so passes a quota
  record Put(
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      Stored stored,
      ObjectCondition condition,
      Optional<ObjectRef> source,
      boolean restores)
      implements ObjectCommand<StoredVersion> {

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public Put(
        BucketName bucket,
        ObjectKey key,
        VersionId id,
        Stored stored,
        ObjectCondition condition,
        Optional<ObjectRef> source) {
      this(bucket, key, id, stored, condition, source, false);
    }
  }

  /// Removes the version that `ref` names. Without a version it deletes the key as the versioning
  /// of its bucket says. Fails with NO_SUCH_BUCKET, PRECONDITION_FAILED or OBJECT_LOCKED.
  ///
  /// @param marker the id of the delete marker, if one is added
  record Delete(
      ObjectRef ref, VersionId marker, ObjectCondition condition, boolean bypassGovernance)
      implements ObjectCommand<Deletion> {}

  /// What a [Delete] did.
  enum Deletion {
    NOTHING(0),
    VERSION_REMOVED(1),
    MARKER_REMOVED(2),
    MARKER_ADDED(3),
    NULL_MARKER_ADDED(4);

    private final int number;

    Deletion(int number) {
      this.number = number;
    }

    /// The number that sessions and answers hold. It must never change.
    public int number() {
      return number;
    }

    public static Deletion ofNumber(long number) {
      return Stream.of(values()).filter(it -> it.number == number).findFirst().orElseThrow();
    }
  }

  /// Changes the tags, the ACL or the lock of a version. Fails with NO_SUCH_BUCKET, NO_SUCH_KEY,
  /// NO_SUCH_VERSION; with OBJECT_LOCKED for a retention that can't be changed so; with
  /// INVALID_ARGUMENT for a lock in a bucket without object lock.
  record Amend(ObjectRef ref, Amendment amendment) implements ObjectCommand<StoredVersion> {}

  /// Gives keys other names, all of them or none, and records each [FormerName]. `MoveRules`
  /// decides it. Fails with INPUT_CHANGED when a condition does not hold; with OBJECT_LOCKED; with
  /// INVALID_ARGUMENT when a history would enter a bucket without versions; with TOO_LARGE above
  /// [#VERSIONS].
  ///
  /// @param keys at most [#KEYS]. No name is among them twice, whether as an old or a new one
  record Move(BucketName from, BucketName to, List<KeyMove> keys) implements ObjectCommand<Done> {
    public static final int KEYS = 1000;

    /// The most versions and delete markers of one command, which the catalog holds in memory.
    public static final int VERSIONS = 100_000;

    public Move {
      keys = List.copyOf(keys);
      Check.that(keys.size() <= KEYS, "%d keys", keys.size());
    }
  }

  /// The commands of an import from another S3 server. `ImportRules` decides them. Each fails with
  /// INPUT_CHANGED when it would hide, replace or change what the import has not seen.
  sealed interface Import<R> extends ObjectCommand<R> {}

  /// Adds a version with its date and id at the source.
  ///
  /// @param exactLock whether its lock is that of the source, so that no default retention applies
  record ImportObject(
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      ImportOrder order,
      Stored stored,
      boolean exactLock)
      implements Import<StoredVersion> {}

  /// Adds a delete marker with its date and id at the source.
  record ImportMarker(BucketName bucket, ObjectKey key, VersionId id, ImportOrder order)
      implements Import<Done> {}

  /// Makes a version or delete marker the newest of its key. It keeps its ids, date and lock.
  ///
  /// @param current the newest one before
  record Promote(ObjectRef ref, VersionId current) implements Import<Done> {}

  /// Gives a version the tags and the lock that it has at the source. Fails with OBJECT_LOCKED when
  /// that would shorten a retention for compliance.
  record ImportDetails(ObjectRef ref, Map<String, String> tags, ObjectLock lock)
      implements Import<Done> {
    public ImportDetails {
      tags = Map.copyOf(tags);
    }
  }
}
