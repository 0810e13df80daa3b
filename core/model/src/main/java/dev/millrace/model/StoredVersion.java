package dev.millrace.model;

import java.util.Optional;

/// A committed version that has content, as opposed to a delete marker. `stored` holds the content
/// and its attributes, and [ObjectVersion] describes the other components.
public record StoredVersion(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long sequence,
    long createdMillis,
    Stored stored,
    boolean nullVersion,
    Optional<ImportOrigin> origin)
    implements ObjectVersion {

  public StoredVersion with(Stored other) {
    return new StoredVersion(bucket, key, id, sequence, createdMillis, other, nullVersion, origin);
  }

  /// Returns a copy whose tags, lock or ACL a caller has changed. An imported version is also
  /// marked as changed since its import.
  public StoredVersion amended(ObjectDetails details) {
    return new StoredVersion(
        bucket,
        key,
        id,
        sequence,
        createdMillis,
        stored.with(details),
        nullVersion,
        origin.map(ImportOrigin::asAmended));
  }

  public long sizeBytes() {
    return stored.sizeBytes();
  }

  public String etag() {
    return stored.etag();
  }
}
