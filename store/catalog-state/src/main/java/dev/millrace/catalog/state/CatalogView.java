package dev.millrace.catalog.state;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Read access to the catalog's tables. A view may be a snapshot of one point in time, whereas a
/// [CatalogTables] or an [Overlay] also shows later writes. Not thread-safe. Reads can fail with
/// CORRUPT_CATALOG or IO_ERROR.
public interface CatalogView {
  /// Returns the row's value, or null. The caller must not modify it.
  byte @Nullable [] get(Table table, byte[] key);

  /// Opens a cursor over a table. It has no position until `seek` is called, and is valid until the
  /// next write.
  default RowCursor rows(Table table) {
    return rowsBefore(table, null);
  }

  /// Opens a cursor over the rows before a key. Without this bound, a RocksDB search would scan all
  /// deleted rows up to the next live one.
  ///
  /// @param end the exclusive upper bound, or null for all rows
  RowCursor rowsBefore(Table table, byte @Nullable [] end);

  /// A cursor at the first row whose key begins with `prefix`. It ends after the last such row.
  default RowCursor range(Table table, byte[] prefix) {
    return rowsBetween(table, prefix, Keys.afterPrefix(prefix));
  }

  /// A cursor at the first row whose key is at least `first`. It must not be moved before that key.
  ///
  /// @param end the exclusive upper bound, or null for all rows
  default RowCursor rowsBetween(Table table, byte[] first, byte @Nullable [] end) {
    return rowsBefore(table, end).seekOrClose(first);
  }

  /// Whether any row's key begins with `prefix`.
  default boolean hasRows(Table table, byte[] prefix) {
    try (RowCursor rows = range(table, prefix)) {
      return rows.valid();
    }
  }

  /// Visits all rows of a table in key order. The action must not write to this view.
  default void forEach(Table table, Consumer<CatalogRow> action) {
    forEach(table, new byte[0], action);
  }

  /// Visits the rows whose keys begin with `prefix`. The action must not write to this view.
  default void forEach(Table table, byte[] prefix, Consumer<CatalogRow> action) {
    try (RowCursor rows = range(table, prefix)) {
      for (; rows.valid(); rows.next()) {
        action.accept(new CatalogRow(table, rows.key(), rows.value()));
      }
    }
  }

  /// A cursor that iterates over a table's rows in key order.
  interface RowCursor extends AutoCloseable {
    /// Goes to the first row whose key is `key` or comes after it.
    void seek(byte[] key);

    /// Positions a new cursor and returns it. If that fails, the cursor is closed.
    default RowCursor seekOrClose(byte[] key) {
      try {
        seek(key);
        return this;
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }

    /// Whether the cursor is positioned at a row.
    boolean valid();

    void next();

    byte[] key();

    byte[] value();

    @Override
    void close();
  }
}
