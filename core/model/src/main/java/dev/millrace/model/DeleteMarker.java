package dev.millrace.model;

/// The version that a delete adds. It hides the key, and earlier versions of the key remain.
public record DeleteMarker(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long sequence,
    long createdMillis,
    boolean nullVersion)
    implements ObjectVersion, VersionInfo {
  public DeleteMarker(
      BucketName bucket, ObjectKey key, VersionId id, long sequence, long createdMillis) {
    this(bucket, key, id, sequence, createdMillis, false);
  }
}
