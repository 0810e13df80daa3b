package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.util.List;

/// What `import s3` needs in addition to puts.
public final class ImportOperations {
  /// A bucket that an import writes to.
  ///
  /// @param versioned whether it keeps every version
  public record TargetBucket(BucketName bucket, boolean versioned) {}

  /// A key that gets a delete marker.
  public record Marker(BucketName bucket, ObjectKey key) {}

  public static final Operation<TargetBucket, TargetBucket> PREPARE =
      Operation.of(
          "prepare-import",
          "POST /imports/{bucket}",
          ADMINISTRATOR,
          TargetBucket.class,
          TargetBucket.class,
          "Makes a bucket unless it exists, and says whether it keeps versions");

  public static final Operation<Marker, None> MARK =
      Operation.of(
          "import-delete-marker",
          "POST /imports/{bucket}/markers",
          ADMINISTRATOR,
          Marker.class,
          None.class,
          "Adds a delete marker, also to a key that is absent or deleted");

  static final List<Operation<?, ?>> ALL = List.of(PREPARE, MARK);

  private ImportOperations() {}
}
