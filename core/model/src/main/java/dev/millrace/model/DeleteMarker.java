package dev.millrace.model;

import java.util.Optional;

/// The version that a delete adds. It hides the key, and earlier versions of the key remain.
///
/// @param sequence the marker's position in the catalog's order of commits
/// @param nullVersion whether it was added while versioning was not enabled, so that S3 reports its
///   version id as `null`
/// @param origin where the marker came from, if it was imported from another S3 server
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
