package dev.millrace.backup.restore;

import dev.millrace.backup.format.PageReader;
import dev.millrace.backup.format.Snapshot;
import dev.millrace.catalog.raft.CatalogImport;
import java.util.function.LongConsumer;

/// Reads the rows of a snapshot into a new catalog.
final class SnapshotCatalog {

  private SnapshotCatalog() {}

  /// Returns false when some versions are lost. A lost version costs one file. Any other lost row
  /// could be a rule that protects many, so it fails with CORRUPT_DATA.
  ///
  /// @param progress gets the bytes that were read so far
  static boolean read(
      Snapshot snapshot, PageReader pages, CatalogImport catalog, LongConsumer progress) {
    for (String page : snapshot.general()) {
      progress.accept(0);
      catalog.rows().add(pages.requireRows(page));
    }
    boolean complete = true;
    long doneBytes = 0;
    for (String page : snapshot.versions()) {
      PageReader.Rows found = pages.rows(page);
      catalog.rows().add(found.rows());
      complete &= found.complete();
      doneBytes += found.rows().stream().mapToLong(row -> row.value().length).sum();
      progress.accept(doneBytes);
    }
    return complete;
  }
}
