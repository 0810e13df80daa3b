package dev.millrace.model;

/// A bucket.
///
/// @param id its number, which is never reused
/// @param fullWrites whether a write is refused when it can't have all the copies of the policy
public record Bucket(
    long id,
    BucketName name,
    StoragePolicy policy,
    long createdMillis,
    boolean fullWrites,
    BucketSettings settings) {
  /// A bucket that keeps every version.
  public Bucket(
      long id, BucketName name, StoragePolicy policy, long createdMillis, boolean fullWrites) {
    this(id, name, policy, createdMillis, fullWrites, BucketSettings.VERSIONED);
  }

  /// A bucket that takes writes with fewer copies while nodes are missing.
  public Bucket(long id, BucketName name, StoragePolicy policy, long createdMillis) {
    this(id, name, policy, createdMillis, false);
  }

  /// The same bucket with another policy.
  public Bucket with(StoragePolicy nextPolicy, boolean nextFullWrites) {
    return new Bucket(id, name, nextPolicy, createdMillis, nextFullWrites, settings);
  }

  public Bucket with(BucketSettings next) {
    return new Bucket(id, name, policy, createdMillis, fullWrites, next);
  }
}
