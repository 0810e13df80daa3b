package dev.millrace.catalog.state;

import dev.millrace.base.Bytes;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.catalog.StoredRegistry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/// Stores the cluster registry, which lists the nodes, join tokens and certificate authorities, in
/// one row of [Table#META]. The row holds the revision in 8 bytes, followed by the content.
final class RegistryRow {
  private static final byte[] KEY = "registry".getBytes(StandardCharsets.UTF_8);

  private RegistryRow() {}

  static boolean isRegistryKey(byte[] key) {
    return Arrays.equals(key, KEY);
  }

  static StoredRegistry read(CatalogView view) {
    byte[] row = view.get(Table.META, KEY);
    return row == null
        ? StoredRegistry.NONE
        : new StoredRegistry(
            Keys.number(row), Bytes.copyOf(row, Long.BYTES, row.length - Long.BYTES));
  }

  /// Checks that the registry still has the revision that the command expects. Nothing is written
  /// here: the change is added to `records`, which the catalog applies afterwards.
  static Done decide(
      CatalogView view, CatalogCommand.SetRegistry set, List<CatalogRecord> records) {
    read(view).require(set.expectedRevision());
    records.add(new CatalogRecord.RegistrySet(set.next()));
    return Done.DONE;
  }

  static void write(Overlay tables, StoredRegistry registry) {
    tables.put(
        Table.META, KEY, Keys.join(Keys.number(registry.revision()), registry.content().toArray()));
  }
}
