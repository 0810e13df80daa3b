package dev.millrace.model.quota;

import dev.millrace.model.BucketName;
import java.util.Optional;

/// A bucket or account whose usage is counted and can be limited by a quota.
///
/// @param key the key of the scope's catalog records
public record QuotaScope(String key) {
  private static final String BUCKET = "bucket/";

  public static QuotaScope of(BucketName bucket) {
    return new QuotaScope(BUCKET + bucket.value());
  }

  public static QuotaScope ofAccount(String id) {
    return new QuotaScope("account/" + id);
  }

  /// Returns the bucket, or nothing if the scope is an account.
  public Optional<BucketName> bucket() {
    return key.startsWith(BUCKET)
        ? Optional.of(new BucketName(key.substring(BUCKET.length())))
        : Optional.empty();
  }
}
