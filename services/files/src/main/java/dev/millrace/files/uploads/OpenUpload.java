package dev.millrace.files.uploads;

import dev.millrace.client.operation.UploadOperations.Upload;
import dev.millrace.records.Kind;
import java.util.Optional;

/// The record of an unfinished upload. Its key is `OWNER.ID`, so callers can find only their own
/// uploads.
///
/// @param modified the file's modification time, in the format of `Instant.toString`
/// @param parts the number of parts that hold the bytes before the offset
/// @param cutoff a catalog sequence number. A file stored after it must not be replaced
record OpenUpload(
    Upload upload,
    Optional<String> modified,
    int parts,
    ResumableUploadSecrets sealed,
    Optional<Long> cutoff) {
  static final Kind<OpenUpload> OPEN = new Kind<>("upload", OpenUpload.class, Kind.Access.NONE);

  /// Replaces the open record, under the same key, so that a client that missed the last response
  /// can still get the result.
  static final Kind<Upload> FINISHED =
      new Kind<>("finished-upload", Upload.class, Kind.Access.NONE);

  static String key(String owner, String id) {
    return owner + "." + id;
  }

  /// Returns the upload's state after more bytes have been stored.
  Upload advanced(long bytes, long expiresMillis) {
    return new Upload(
        upload.id(),
        upload.bucket(),
        upload.key(),
        upload.lengthBytes(),
        upload.offsetBytes() + bytes,
        upload.metadata(),
        expiresMillis);
  }
}
