package dev.millrace.catalog.state;

import dev.millrace.base.Bytes;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Buffers changes in memory on top of a read-only view of the catalog's tables (the *base*). One
/// entry of the catalog's log can contain several commands, and this lets each of them see the
/// effects of the preceding ones before anything is written. The base must not change in the
/// meantime. Not thread-safe.
public final class Overlay implements CatalogView {
  /// The tables whose reads are cached. Their rows are small, and are read several times while a
  /// command is validated and applied.
  private static final Set<Table> CACHED_TABLES =
      EnumSet.of(Table.OBJECTS, Table.DELETED, Table.BUCKETS, Table.META);

  /// A command that changes thousands of files would otherwise cache several rows for each.
  private static final int MAX_CACHED_ROWS = 10_000;

  private record Address(Table table, Bytes key) {}

  private final CatalogView base;
  private final Map<Address, Optional<byte[]>> readCache = new HashMap<>();

  /// Each table's changed rows, by key. An empty value marks a removed row.
  private final Map<Table, NavigableMap<byte[], Optional<byte[]>>> changes =
      new EnumMap<>(Table.class);

  public Overlay(CatalogView base) {
    this.base = base;
    for (Table table : Table.values()) {
      changes.put(table, new TreeMap<>(Arrays::compareUnsigned));
    }
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    Optional<byte[]> changed = changes(table).get(key);
    if (changed != null) {
      return changed.orElse(null);
    }
    if (readCache.size() >= MAX_CACHED_ROWS) {
      readCache.clear();
    }
    return CACHED_TABLES.contains(table)
        ? readCache
            .computeIfAbsent(
                new Address(table, Bytes.copyOf(key)),
                _ -> Optional.ofNullable(base.get(table, key)))
            .orElse(null)
        : base.get(table, key);
  }

  void put(Table table, byte[] key, byte[] value) {
    changes(table).put(key, Optional.of(value));
  }

  void remove(Table table, byte[] key) {
    changes(table).put(key, Optional.empty());
  }

  /// Returns a table's buffered changes in key order. An empty value means that the row was
  /// removed.
  @SuppressWarnings("NullAway") // the constructor creates a map for every table
  public NavigableMap<byte[], Optional<byte[]>> changes(Table table) {
    return changes.get(table);
  }

  @Override
  public RowCursor rowsBefore(Table table, byte @Nullable [] end) {
    var changed = end == null ? changes(table) : changes(table).headMap(end, false);
    return new MergedCursor(base.rowsBefore(table, end), new TreeMap<>(changed));
  }

  /// Opens a cursor over a range of rows. It copies only the buffered changes in that range.
  /// Copying all of them would be slow for a command that moves many files, which opens a cursor
  /// for each file.
  @Override
  public RowCursor rowsBetween(Table table, byte[] first, byte @Nullable [] end) {
    var changed =
        end == null
            ? changes(table).tailMap(first, true)
            : changes(table)
                .subMap(Arrays.compareUnsigned(first, end) < 0 ? first : end, true, end, false);
    return new MergedCursor(base.rowsBefore(table, end), new TreeMap<>(changed)).seekOrClose(first);
  }

  /// Merges the base's rows with the buffered changes, in key order. A change hides the base's row
  /// with the same key.
  private static final class MergedCursor implements RowCursor {
    private final RowCursor base;
    private final NavigableMap<byte[], Optional<byte[]>> changes;

    /// The changes that come after `change`.
    private Iterator<Map.Entry<byte[], Optional<byte[]>>> laterChanges;

    /// The first change at or after the cursor's position, or null if there is none. The cursor is
    /// at this change or at the base's row, whichever has the smaller key.
    private Map.@Nullable Entry<byte[], Optional<byte[]>> change;

    MergedCursor(RowCursor base, NavigableMap<byte[], Optional<byte[]>> changes) {
      this.base = base;
      this.changes = changes;
      this.laterChanges = changes.entrySet().iterator();
    }

    @Override
    public void seek(byte[] key) {
      base.seek(key);
      laterChanges = changes.tailMap(key, true).entrySet().iterator();
      change = nextChange();
      skipRemoved();
    }

    private Map.@Nullable Entry<byte[], Optional<byte[]>> nextChange() {
      return laterChanges.hasNext() ? laterChanges.next() : null;
    }

    /// Compares a change's key with that of the base's current row. The result is negative if the
    /// change comes first, or if the base has no more rows.
    private int compareWithBase(Map.Entry<byte[], Optional<byte[]>> at) {
      return base.valid() ? Arrays.compareUnsigned(at.getKey(), base.key()) : -1;
    }

    /// Advances past any removals at the cursor's position, and past the base rows that they hide.
    private void skipRemoved() {
      while (change != null && change.getValue().isEmpty()) {
        int order = compareWithBase(change);
        if (order > 0) {
          return;
        }
        if (order == 0) {
          base.next();
        }
        change = nextChange();
      }
    }

    @Override
    public boolean valid() {
      return change != null || base.valid();
    }

    @Override
    public void next() {
      if (change == null) {
        base.next();
      } else {
        // Advance whichever side has the smaller key, or both if the keys are equal.
        int order = compareWithBase(change);
        if (order >= 0) {
          base.next();
        }
        if (order <= 0) {
          change = nextChange();
        }
      }
      skipRemoved();
    }

    @Override
    public byte[] key() {
      return change != null && compareWithBase(change) <= 0 ? change.getKey() : base.key();
    }

    @Override
    public byte[] value() {
      return change != null && compareWithBase(change) <= 0
          ? change.getValue().orElseThrow()
          : base.value();
    }

    @Override
    public void close() {
      base.close();
    }
  }
}
