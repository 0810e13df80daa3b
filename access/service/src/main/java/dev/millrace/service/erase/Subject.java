package dev.millrace.service.erase;

import dev.millrace.model.KeyScope;
import dev.millrace.model.StoredVersion;

/// What an erasure begins with.
interface Subject {
  /// Whether what had this name at this time is meant.
  boolean names(KeyScope name, long millis);

  boolean names(StoredVersion version);

  /// Whether a version must be neither destroyed nor followed.
  boolean spares(StoredVersion version);
}
