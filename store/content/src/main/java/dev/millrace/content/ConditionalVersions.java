package dev.millrace.content;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ListRequest;
import dev.millrace.model.NotFoundErrors;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.util.Optional;

/// Adds a version or a delete marker only if the key's current version is the expected one.
///
/// The catalog normally does this atomically in one command, but a cluster has that command only
/// after its upgrade to data format 8. Until then, this class adds the new version, and then checks
/// which version precedes it. If another writer got in between, the new version is destroyed again.
///
/// In that case, the other writer's version is hidden briefly. If this process dies at that moment,
/// it stays hidden until a user restores it.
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
    if (expectedCurrent.isEmpty()) {
      return catalog.execute(addCommand);
    }
    try {
      return catalog.execute(
          new CatalogCommand.IfCurrent<>(bucket, key, expectedCurrent, addCommand));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
    }
    // The cluster has no atomic command yet: check, add, and check again.
    if (newest(catalog, bucket, key, Optional.empty()).equals(expectedCurrent)) {
      V added = catalog.execute(addCommand);
      var below = new ListRequest.Cursor(key.value(), Optional.of(added.id()));
      if (newest(catalog, bucket, key, Optional.of(below)).equals(expectedCurrent)) {
        return added;
      }
      catalog.execute(new CatalogCommand.DestroyVersion(bucket, key, added.id()));
    }
    throw NotFoundErrors.changed(bucket, key);
  }

  /// Returns the key's newest version. Versions are listed newest first, so with a cursor this is
  /// the version just before the cursor's in time.
  private static Optional<VersionId> newest(
      Catalog catalog, BucketName bucket, ObjectKey key, Optional<ListRequest.Cursor> after) {
    ListRequest first = new ListRequest(bucket, key.value(), "", true, after, 1);
    return catalog.query(new CatalogQuery.ListObjects(first)).entries().stream()
        .filter(listed -> listed.key().equals(key))
        .findFirst()
        .map(listed -> listed.version());
  }
}
