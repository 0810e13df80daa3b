package dev.millrace.node;

import dev.millrace.base.Limits;
import dev.millrace.client.Admin.KeyRotation;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogCommand.Rewrap;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.Catalog;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/// Rotates the master key. Each file version is encrypted with a data key, which the catalog stores
/// wrapped (encrypted) with a master key. This task creates a new master key and rewraps every data
/// key with it, one page of versions at a time.
///
/// If the task is interrupted, some data keys remain wrapped with the old master key, which stays
/// in the key ring. The next rotation rewraps them too.
final class KeyRotationTask {
  private final Catalog catalog;
  private final MasterKeys keys;
  private final IntSupplier newKey;

  /// @param newKey makes a new key the current one, and returns its number
  KeyRotationTask(Catalog catalog, MasterKeys keys, IntSupplier newKey) {
    this.newKey = newKey;
    this.catalog = catalog;
    this.keys = keys;
  }

  /// Creates the new key, and then goes through the versions twice. A pass visits them in name
  /// order, so it misses a version that is moved to a name that the pass has already visited.
  KeyRotation run() {
    int keyNumber = newKey.getAsInt();
    return new KeyRotation(keyNumber, rewrapAll(keyNumber) + rewrapAll(keyNumber));
  }

  private long rewrapAll(int keyNumber) {
    long rewrapped = 0;
    Optional<ObjectRef> after = Optional.empty();
    while (true) {
      Page<StoredVersion> page =
          catalog.query(new CatalogQuery.VersionsToRewrap(keyNumber, after, Limits.PAGE_ENTRIES));
      List<Rewrap> rows = new ArrayList<>();
      for (StoredVersion version : page.entries()) {
        rows.add(
            new Rewrap(
                ObjectRef.of(version),
                version.stored().key(),
                keys.rewrap(version.stored().key())));
      }
      if (!rows.isEmpty()) {
        rewrapped += catalog.execute(new CatalogCommand.RewrapKeys(rows));
      }
      if (page.last()) {
        return rewrapped;
      }
      after = Optional.of(ObjectRef.of(page.entries().getLast()));
    }
  }
}
