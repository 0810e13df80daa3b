package dev.millrace.catalog.state;

/// The catalog's tables, which are changed atomically, one log entry at a time. There is only one
/// writer.
public interface CatalogTables extends CatalogView {
  /// The position of the last log entry that was executed.
  ///
  /// @param index -1 before the first entry
  record Applied(long term, long index) {
    public static final Applied NOTHING = new Applied(0, -1);
  }

  /// Atomically writes the changes of one log entry, and marks the entry as applied.
  void write(Overlay changes, Applied after);

  Applied applied();
}
