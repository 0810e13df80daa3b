package dev.millrace.net;

import dev.millrace.model.catalog.CatalogQuery;

/// The paused state of a store that was restored from a backup, which lasts until an administrator
/// confirms the restore. A paused store doesn't delete files, start jobs or contact other systems
/// on its own, because it may be a trial restore running beside the original, or weeks out of date.
public final class StorePause {

  /// The store is paused while a catalog record with this kind and `KEY` exists.
  public static final String KIND = "restored-store";

  public static final String KEY = "paused";

  private StorePause() {}

  public static boolean isPaused(Catalog catalog) {
    return catalog.query(new CatalogQuery.GetRecord(KIND, KEY)).isPresent();
  }
}
