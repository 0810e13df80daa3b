package dev.millrace.client.access;

import java.util.Locale;

/// What a user may do through S3 unless an administrator withholds it.
public enum Capability {
  /// Making buckets.
  BUCKETS,
  /// Setting policies, ACLs and locks, and configuring or removing a bucket.
  OWNING,
  /// Opening files to everyone by a policy or an ACL.
  PUBLIC;

  /// The name in lower case.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
