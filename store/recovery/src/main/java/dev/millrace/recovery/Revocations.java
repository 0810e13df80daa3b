package dev.millrace.recovery;

import dev.millrace.net.Catalog;
import java.util.Optional;

/// Keeps a catalog that is about to replace the one in use from reviving access that was revoked.
@FunctionalInterface
public interface Revocations {
  /// Changes `next`, and returns what a person has to know about it.
  ///
  /// @param newest a catalog with every change that was acknowledged; absent when there is none, so
  ///   that the last revocations are not known
  Optional<String> keep(Catalog next, Optional<Catalog> newest);
}
