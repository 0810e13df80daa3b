package dev.millrace.s3client;

/// A version or delete marker in a listing from an external S3 server.
///
/// @param id empty if the listing is of objects rather than versions, and `"null"` for a version
///   that was stored without versioning
/// @param etag without quotes; empty for a delete marker
public record ListedVersion(
    String key,
    String id,
    boolean deleteMarker,
    boolean latest,
    long sizeBytes,
    String etag,
    long modifiedMillis) {
  /// Whether the version was stored without versioning.
  public boolean isNullVersion() {
    return id.isEmpty() || id.equals("null");
  }
}
