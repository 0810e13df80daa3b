package dev.millrace.recovery;

import dev.millrace.net.Catalog;
import java.util.Optional;

/// Prevents a restored catalog, which is about to replace the catalog in use, from bringing back
/// access that has been revoked since.
@FunctionalInterface
public interface Revocations {
  /// Applies the revocations to the restored catalog, and returns a message for the operator if
  /// there is anything to report.
  ///
  /// @param restored the restored catalog
  /// @param newest a catalog that has every acknowledged change. If there is none, the most recent
  ///   revocations are unknown
  Optional<String> applyTo(Catalog restored, Optional<Catalog> newest);
}
