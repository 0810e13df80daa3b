package dev.millrace.model;

/// One version of an object, whose bytes are immutable once committed.
public sealed interface ObjectVersion permits StoredVersion, DeleteMarker {
  BucketName bucket();

  ObjectKey key();

  VersionId id();

  /// Position in the order of commits of the whole catalog; later commits have larger numbers.
  long sequence();

  /// Milliseconds since 1970, stamped by the leader at commit.
  long createdMillis();

  /// Whether it was stored while its bucket did not keep versions ([BucketSettings.Versioning]).
  boolean nullVersion();
}
