package dev.millrace.s3;

import java.util.List;

/// The table of all S3 operations. Whatever is not in it answers NotImplemented.
final class S3Operations {
  static final List<S3Operation> ALL = StorageOperations.all();

  private S3Operations() {}
}
