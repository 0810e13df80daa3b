package dev.millrace.model;

import java.util.Map;
import java.util.Optional;

/// What a caller is told of a version that has bytes.
///
/// @param sizeBytes plaintext length
/// @param etag the hexadecimal MD5 of the plaintext, or for a job's output an opaque tag
/// @param metadata user metadata, names in lower case
/// @param producer the job that made it, if one did
/// @param file what it was as a file
/// @param shortfall present when it was stored with fewer copies than its policy asked for
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record ObjectInfo(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long sequence,
    long createdMillis,
    long sizeBytes,
    String etag,
    Map<String, String> metadata,
    Optional<JobId> producer,
    FileAttributes file,
    Optional<Shortfall> shortfall,
    ObjectDetails details,
    boolean nullVersion,
    Optional<ImportOrigin> origin)
    implements VersionInfo {

  public ObjectInfo {
    metadata = Map.copyOf(metadata);
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public ObjectInfo(
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      long sequence,
      long createdMillis,
      long sizeBytes,
      String etag,
      Map<String, String> metadata,
      Optional<JobId> producer,
      FileAttributes file,
      Optional<Shortfall> shortfall,
      ObjectDetails details,
      boolean nullVersion) {
    this(
        bucket,
        key,
        id,
        sequence,
        createdMillis,
        sizeBytes,
        etag,
        metadata,
        producer,
        file,
        shortfall,
        details,
        nullVersion,
        Optional.empty());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public ObjectInfo(
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      long sequence,
      long createdMillis,
      long sizeBytes,
      String etag,
      Map<String, String> metadata,
      Optional<JobId> producer,
      FileAttributes file,
      Optional<Shortfall> shortfall) {
    this(
        bucket,
        key,
        id,
        sequence,
        createdMillis,
        sizeBytes,
        etag,
        metadata,
        producer,
        file,
        shortfall,
        ObjectDetails.NONE,
        false);
  }

  public static ObjectInfo of(StoredVersion version) {
    Stored stored = version.stored();
    return new ObjectInfo(
        version.bucket(),
        version.key(),
        version.id(),
        version.sequence(),
        version.createdMillis(),
        stored.sizeBytes(),
        stored.etag(),
        stored.metadata(),
        stored.producer(),
        stored.file(),
        stored.content() instanceof Content.Chunked chunked
            ? chunked.manifest().shortfall()
            : Optional.empty(),
        stored.details(),
        version.nullVersion(),
        version.origin());
  }
}
