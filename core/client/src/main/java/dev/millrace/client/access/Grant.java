package dev.millrace.client.access;

import dev.millrace.model.BucketName;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// Permissions on a bucket or one of its folders.
///
/// @param prefix empty for the whole bucket; otherwise it ends with `/`
public record Grant(String bucket, String prefix, Set<Right> rights) {
  public Grant {
    rights = Collections.unmodifiableSet(new TreeSet<>(rights));
  }

  /// Whether this grants a permission on a key, or on all keys with this prefix.
  public boolean allows(Right right, BucketName name, String key) {
    return rights.contains(right) && bucket.equals(name.value()) && key.startsWith(prefix);
  }

  /// Returns `bucket`, or `bucket/prefix`.
  public String place() {
    return prefix.isEmpty() ? bucket : bucket + "/" + prefix;
  }
}
