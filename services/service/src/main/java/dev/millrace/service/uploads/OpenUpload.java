package dev.millrace.service.uploads;

import dev.millrace.client.operation.UploadOperations.Upload;
import dev.millrace.records.Kind;
import java.util.Optional;

/// The record of an unfinished upload. Its key is `OWNER.ID`, so a caller finds only own uploads.
///
/// @param modified in the form of `Instant.toString`
/// @param parts how many hold the bytes before the offset
/// @param cutoff a file that was stored after it must not be replaced
record OpenUpload(
    Upload upload,
    Optional<String> modified,
    int parts,
    SealedState sealed,
    Optional<Long> cutoff) {
  static final Kind<OpenUpload> OPEN = new Kind<>("upload", OpenUpload.class, Kind.Access.NONE);

  /// Replaces the other record, under the same key, for a client that has lost the last answer.
  static final Kind<Upload> FINISHED =
      new Kind<>("finished-upload", Upload.class, Kind.Access.NONE);

  static String key(String owner, String id) {
    return owner + "." + id;
  }

  /// The state after more bytes.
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
