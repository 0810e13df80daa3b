package dev.millrace.client;

import dev.millrace.base.ByteUnits;
import dev.millrace.client.operation.UploadOperations.Upload;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;

/// Resumable uploads, which can be interrupted and then continued through any gateway. The file
/// becomes visible when its last byte arrives. Thread-safe.
///
/// Every call requires permission to write the key, or fails with ACCESS_DENIED. It fails with
/// NO_SUCH_RECORD if the upload is unknown, has expired or belongs to another caller.
public interface Uploads {
  /// The largest file.
  long MAX_BYTES = 5 * ByteUnits.TIB;

  /// The longest [NewUpload#metadata].
  int METADATA_CHARS = 4096;

  /// Describes the file to upload.
  ///
  /// @param modified when the file was last written
  /// @param metadata any text that helps the caller recognise the upload later. It is not stored
  ///   with the file
  /// @param cutoff protects files that the user hasn't seen. It is the sequence number of the
  ///   catalog (the metadata database) at the time when the user previewed the upload. If a
  ///   different file has been stored under this key since then, the upload fails with
  ///   PRECONDITION_FAILED instead of replacing it
  record NewUpload(
      BucketName bucket,
      ObjectKey key,
      long lengthBytes,
      Optional<Instant> modified,
      String metadata,
      Optional<Long> cutoff) {}

  /// Begins an upload. The upload of an empty file is finished at once. Fails with NO_SUCH_BUCKET
  /// or TOO_LARGE.
  Upload create(NewUpload upload);

  /// Returns an upload's state, which remains available for a day after the upload has finished.
  Upload status(String id);

  /// Stores the next bytes. After any failure, [#status] says where to continue.
  ///
  /// Fails with INPUT_CHANGED when `offsetBytes` is not the upload's offset, or another call has
  /// stored bytes first. Fails with TOO_LARGE when the body goes past the length. Fails with
  /// INCOMPLETE_BODY when reading the body fails; the bytes before the failure are stored.
  ///
  /// @param bodyBytes the length of the body when it is known, so that a long one is refused early
  Upload append(String id, long offsetBytes, Optional<Long> bodyBytes, InputStream body);

  /// Discards an upload and frees its data. If the upload has finished, the file is kept.
  void cancel(String id);
}
