package dev.millrace.client.access;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// A kind of action that an administrator can allow or withhold. By default, an account lacks
/// `PUBLIC`, and has `DESTROY` only in its own buckets. A capability is needed in addition to the
/// permissions on the files themselves. Administrators are affected only if `PUBLIC` is turned off
/// for all accounts.
public enum Capability {
  /// Creating buckets.
  BUCKETS,
  /// Acting as a bucket's owner: setting policies, ACLs and locks, and configuring or removing the
  /// bucket.
  OWNING,
  /// Making files public through a policy or an ACL.
  PUBLIC,
  /// Permanently deleting versions through any frontend, including by a rule.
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
