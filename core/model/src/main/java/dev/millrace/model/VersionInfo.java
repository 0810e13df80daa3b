package dev.millrace.model;

import java.util.Optional;

/// The view of a version that callers receive. It omits the location of the data and the data key.
public sealed interface VersionInfo permits ObjectInfo, DeleteMarker {
  BucketName bucket();

  ObjectKey key();

  VersionId id();

  /// Position in the order of commits of the whole catalog; later commits have larger numbers.
  long sequence();

  /// The commit time assigned by the leader, in milliseconds since 1970. An imported version keeps
  /// its date from the source.
  long createdMillis();

  /// Whether the version was stored while its bucket did not keep versions
  /// ([BucketSettings.Versioning]).
  boolean nullVersion();

  /// The origin of the version, if it was imported.
  Optional<ImportOrigin> origin();

  /// Returns a reference to this exact version.
  default ObjectRef ref() {
    return new ObjectRef(bucket(), key(), Optional.of(id()));
  }
}
