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

  record Acl(String acl) implements Amendment {}

  /// Replaces the retention.
  ///
  /// @param retention absent to remove it
  record Retain(Optional<ObjectLock.Retention> retention, boolean bypassGovernance)
      implements Amendment {}

  record LegalHold(boolean on) implements Amendment {}
}
