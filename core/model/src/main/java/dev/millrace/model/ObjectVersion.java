package dev.millrace.model;

import java.util.Optional;

/// One version of an object, whose bytes are immutable once committed.
public sealed interface ObjectVersion permits StoredVersion, DeleteMarker {
  BucketName bucket();

  ObjectKey key();

  VersionId id();

  /// Position in the order of commits of the whole catalog; later commits have larger numbers.
  long sequence();

  /// The commit time assigned by the leader, in milliseconds since 1970. An imported version keeps
  /// its date from the source.
  long createdMillis();

  /// Whether this is what S3 calls a *null version*: one that was stored while its bucket's
  /// versioning was off or suspended ([BucketSettings.Versioning]).
  boolean nullVersion();

  /// The origin of the version, if it was imported.
  Optional<ImportOrigin> origin();

  /// When the version was committed in this store. This differs from the creation time only for an
  /// imported version.
  default long storedMillis() {
    return origin().map(ImportOrigin::importedMillis).orElse(createdMillis());
  }
}
