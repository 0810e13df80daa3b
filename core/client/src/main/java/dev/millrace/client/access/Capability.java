package dev.millrace.client.access;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// An action that a user may perform unless an administrator withholds it.
public enum Capability {
  /// Creating buckets.
  BUCKETS,
  /// Setting policies, ACLs and locks, and configuring or removing a bucket.
  OWNING,
  /// Making files public through a policy or an ACL.
  PUBLIC,
  /// Destroying versions through any frontend, including by a rule.
  DESTROY;

  /// Returns the capabilities that apply only to S3. Accounts that are created in the console or by
  /// a sign-in start without them.
  public static Set<Capability> ofS3() {
    return EnumSet.of(BUCKETS, OWNING, PUBLIC);
  }

  /// The name in lower case.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
