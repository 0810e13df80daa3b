package dev.millrace.model;

import dev.millrace.base.Failures;
import java.util.Map;

/// Handles the metadata of an unfinished upload's parts. Each part is a version in
/// [BucketName#UPLOADS]. Its metadata records the destination bucket, because the part's chunks are
/// stored under that bucket's policy.
public final class UploadPart {
  private static final String TARGET = "bucket";

  private UploadPart() {}

  /// Returns the metadata for a part of a file that will be stored in the bucket `target`.
  public static Map<String, String> metadata(BucketName target) {
    return Map.of(TARGET, target.value());
  }

  /// Returns the bucket whose storage policy applies to a version: the destination bucket for an
  /// upload part, and otherwise the version's own.
  public static BucketName policyBucket(StoredVersion version) {
    if (!version.bucket().equals(BucketName.UPLOADS)) {
      return version.bucket();
    }
    // An administrator stored this file directly.
    return Failures.emptyOnFailure(
            () -> new BucketName(version.stored().metadata().getOrDefault(TARGET, "")))
        .orElse(version.bucket());
  }
}
