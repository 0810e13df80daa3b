package dev.millrace.model;

/// A version with bytes.
public record StoredVersion(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long sequence,
    long createdMillis,
    Stored stored,
    boolean nullVersion)
    implements ObjectVersion {
  public StoredVersion(
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      long sequence,
      long createdMillis,
      Stored stored) {
    this(bucket, key, id, sequence, createdMillis, stored, false);
  }

  public StoredVersion with(Stored other) {
    return new StoredVersion(bucket, key, id, sequence, createdMillis, other, nullVersion);
  }

  public long sizeBytes() {
    return stored.sizeBytes();
  }

  public String etag() {
    return stored.etag();
  }
}
