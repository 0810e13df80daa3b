package dev.millrace.model;

import java.util.Optional;

/// The version that a delete adds. It hides the key, and earlier versions of the key remain.

@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record DeleteMarker(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long sequence,
    long createdMillis,
    boolean nullVersion,
    Optional<ImportOrigin> origin)
    implements ObjectVersion, VersionInfo {

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public DeleteMarker(
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      long sequence,
      long createdMillis,
      boolean nullVersion) {
    this(bucket, key, id, sequence, createdMillis, nullVersion, Optional.empty());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public DeleteMarker(
      BucketName bucket, ObjectKey key, VersionId id, long sequence, long createdMillis) {
    this(bucket, key, id, sequence, createdMillis, false);
  }
}
