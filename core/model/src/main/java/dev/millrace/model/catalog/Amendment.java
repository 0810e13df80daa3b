package dev.millrace.model.catalog;

import dev.millrace.model.ObjectLock;
import java.util.Map;
import java.util.Optional;

/// A change to the tags, ACL or lock of an existing version.
public sealed interface Amendment {
  record Tags(Map<String, String> tags) implements Amendment {
    public Tags {
      tags = Map.copyOf(tags);
    }
  }

  /// Replaces the S3 access control list, which is text that only the S3 endpoint interprets.
  record Acl(String acl) implements Amendment {}

  /// Replaces the retention.
  ///
  /// @param retention absent to remove it
  /// @param bypassGovernance whether the change may weaken a retention in S3's governance mode
  record Retain(Optional<ObjectLock.Retention> retention, boolean bypassGovernance)
      implements Amendment {}

  record LegalHold(boolean on) implements Amendment {}
}
