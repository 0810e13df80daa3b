package dev.millrace.client;

import dev.millrace.base.Bytes;
import dev.millrace.model.Checksum;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.ObjectCondition;
import dev.millrace.model.catalog.Page;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// An unfinished multipart upload. Its parts can arrive in any order and through any gateway. Once
/// the upload is completed or aborted, every change fails with NO_SUCH_RECORD. Thread-safe.
public interface MultipartUpload {
  /// The highest number of a part.
  int PARTS = 10_000;

  /// The id of the upload, and of the version that it becomes.
  VersionId id();

  /// The details with which the upload was begun.
  ObjectDetails details();

  record Part(
      int number, long sizeBytes, String etag, Optional<Checksum> checksum, long createdMillis) {}

  /// Stores a part, in place of an earlier one with this number.
  Part put(int number, ObjectStore.Body body, Optional<Bytes> customerKey);

  /// The parts with a higher number than `after`, in order.
  Page<Part> parts(int after, int limit);

  /// The ETag and the checksum of the joined parts.
  record Whole(String etag, Optional<Checksum> checksum) {}

  /// Commits the concatenation of the given parts as a version, and frees the other parts. No data
  /// is copied. If this fails, the upload remains open.
  ///
  /// @param check validates the parts and returns their combined ETag and checksum. It receives
  ///   those of the requested parts that exist, in the order of `numbers`, and must throw if any is
  ///   missing
  ObjectInfo complete(
      List<Integer> numbers, Function<List<Part>, Whole> check, ObjectCondition condition);

  /// Ends the upload and frees its parts.
  void abort();
}
