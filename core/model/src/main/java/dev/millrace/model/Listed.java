package dev.millrace.model;

import java.util.Optional;

/// One line of a listing.
///
/// @param current whether this is the key's newest version
/// @param sizeBytes 0 for a delete marker
/// @param etag empty for a delete marker
/// @param file its attributes as a file; none for a delete marker
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record Listed(
    ObjectKey key,
    VersionId version,
    boolean current,
    boolean deleteMarker,
    long sizeBytes,
    String etag,
    long createdMillis,
    FileAttributes file,
    boolean nullVersion,
    Optional<ImportOrigin> origin) {

  /// This version, in the bucket that was listed.
  public ObjectRef in(BucketName bucket) {
    return new ObjectRef(bucket, key, Optional.of(version));
  }

  /// Whether the entry only keeps a folder in existence: it has no bytes, and its key ends with
  /// `/`. S3 tools and the console store empty folders so.
  public boolean folderMarker() {
    return sizeBytes == 0 && key.value().endsWith("/");
  }

  /// The time at which the version was committed in this store. Only an imported version has
  /// another date.
  public long storedMillis() {
    return origin().map(ImportOrigin::importedMillis).orElse(createdMillis());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public Listed(
      ObjectKey key,
      VersionId version,
      boolean current,
      boolean deleteMarker,
      long sizeBytes,
      String etag,
      long createdMillis,
      FileAttributes file,
      boolean nullVersion) {
    this(
        key,
        version,
        current,
        deleteMarker,
        sizeBytes,
        etag,
        createdMillis,
        file,
        nullVersion,
        Optional.empty());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public Listed(
      ObjectKey key,
      VersionId version,
      boolean current,
      boolean deleteMarker,
      long sizeBytes,
      String etag,
      long createdMillis,
      FileAttributes file) {
    this(key, version, current, deleteMarker, sizeBytes, etag, createdMillis, file, false);
  }
}
