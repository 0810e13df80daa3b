package dev.millrace.content;

import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.net.Catalog;
import java.util.Optional;

/// Adds a version or a delete marker only if the key's current version is the expected one.
final class ConditionalVersions {
  private ConditionalVersions() {}

  /// Adds the version or delete marker, and returns it.
  ///
  /// @param expectedCurrent the expected current version, or empty for no condition
  /// @param addCommand the command that adds a version to this key
  /// @throws MillraceException INPUT_CHANGED if the current version isn't the expected one
  static <V extends ObjectVersion> V add(
      Catalog catalog,
      BucketName bucket,
      ObjectKey key,
      Optional<VersionId> expectedCurrent,
      CatalogCommand<V> addCommand) {
    return catalog.execute(
        expectedCurrent.isEmpty()
            ? addCommand
            : new CatalogCommand.IfCurrent<>(bucket, key, expectedCurrent, addCommand));
  }
}
