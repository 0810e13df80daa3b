package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.util.List;
import java.util.Optional;

/// Lists resumable uploads. The uploads themselves use the tus protocol, which can't list them.
public final class UploadOperations {
  /// The state of an upload.
  ///
  /// @param id also the version id that the finished file gets
  /// @param offsetBytes the number of bytes that are durably stored
  /// @param metadata the tus `Upload-Metadata` header: a list of names with Base64 values
  /// @param expiresMillis when the upload is discarded, unless more data arrives
  public record Upload(
      String id,
      BucketName bucket,
      ObjectKey key,
      long lengthBytes,
      long offsetBytes,
      String metadata,
      long expiresMillis) {
    /// Whether the file is stored.
    public boolean finished() {
      return offsetBytes == lengthBytes;
    }
  }

  /// Selects a page.
  ///
  /// @param after [UploadPage#next] of the page before
  public record ListUploads(Optional<String> after) {}

  /// Uploads, oldest first. A page can be empty although more follow.
  public record UploadPage(List<Upload> uploads, Optional<String> next) {}

  public static final Operation<ListUploads, UploadPage> LIST_UPLOADS =
      Operation.of(
          "list-uploads",
          "GET /uploads",
          Permission.SIGNED_IN,
          ListUploads.class,
          UploadPage.class,
          "Lists the caller's unfinished uploads");

  private UploadOperations() {}
}
