package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.ChangeFeed;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Stores *general records*: the key-value entries in which features such as accounts and links
/// keep their state. The catalog itself interprets or writes only a few kinds, such as quotas, feed
/// entries and the sources of jobs. The records are in [Table#META], under the key
/// `record/KIND/KEY`. A row holds the revision in 8 bytes, followed by the value.
final class RecordRows {
  private RecordRows() {}

  /// Checks that each record has the revision that its change expects, where 0 means that it must
  /// not exist. Nothing is written here: the changes are added to `records`, the list of decided
  /// effects that the catalog applies afterwards. (A `CatalogRecord` is such an effect, not a
  /// general record.)
  static Done decide(CatalogView view, List<RecordChange> changes, List<CatalogRecord> records) {
    for (RecordChange change : changes) {
      if (change.expectedRevision().isPresent()) {
        byte[] row = view.get(Table.META, key(change.kind(), change.key()));
        change.require(row == null ? 0 : Keys.number(row));
      }
    }
    records.add(new CatalogRecord.RecordsChanged(changes));
    return Done.DONE;
  }

  /// Applies the changes. All records that they write get the next revision.
  static void write(Overlay tables, List<RecordChange> changes) {
    byte[] revision = Keys.number(new Rows(tables).counterValue(Rows.Counter.REVISION) + 1);
    tables.put(Table.META, Rows.Counter.REVISION.key(), revision);
    for (RecordChange change : changes) {
      byte[] key = key(change.kind(), change.key());
      change
          .value()
          .ifPresentOrElse(
              value -> tables.put(Table.META, key, Keys.join(revision, value.toArray())),
              () -> tables.remove(Table.META, key));
    }
  }

  /// Writes or deletes a record that the catalog itself maintains, such as a usage total. Its
  /// revision is always 1, and the revision counter doesn't advance.
  static void writeWithoutRevision(
      Overlay tables, String kind, String key, Optional<byte[]> value) {
    value.ifPresentOrElse(
        bytes -> tables.put(Table.META, key(kind, key), Keys.join(Keys.number(1), bytes)),
        () -> tables.remove(Table.META, key(kind, key)));
  }

  /// Adds a new version to the [ChangeFeed], if its bucket is watched.
  static void addToChangeFeed(Overlay tables, ObjectVersion added) {
    if (tables.get(Table.META, key(ChangeFeed.WATCHED, added.bucket().value())) != null) {
      write(tables, List.of(ChangeFeed.of(added)));
    }
  }

  static Optional<StoredRecord> get(CatalogView view, CatalogQuery.GetRecord get) {
    return Optional.ofNullable(view.get(Table.META, key(get.kind(), get.key())))
        .map(row -> read(get.kind(), get.key(), row));
  }

  static Page<StoredRecord> page(CatalogView view, CatalogQuery.ListRecords list) {
    int kindBytes = key(list.kind(), "").length;
    byte[] prefix = key(list.kind(), list.prefix());
    // Start just after the previous page's last key, but never before the prefix.
    byte[] first =
        list.after()
            .map(after -> Keys.after(key(list.kind(), after)))
            .filter(next -> Arrays.compareUnsigned(next, prefix) > 0)
            .orElse(prefix);
    Page.Filler<StoredRecord> page = new Page.Filler<>(list.limit());
    try (CatalogView.RowCursor rows =
        view.rowsBetween(Table.META, first, Keys.afterPrefix(prefix))) {
      for (; rows.valid(); rows.next()) {
        byte[] key = rows.key();
        byte[] row = rows.value();
        String name = new String(key, kindBytes, key.length - kindBytes, UTF_8);
        if (!page.add(read(list.kind(), name, row), (long) key.length + row.length)) {
          return page.full();
        }
      }
    }
    return page.last();
  }

  /// Decodes a row of the `META` table, or returns empty if the row isn't a general record.
  static Optional<StoredRecord> parse(byte[] key, byte[] row) {
    String[] names = new String(key, UTF_8).split("/", 3);
    return names.length == 3 && names[0].equals("record")
        ? Optional.of(read(names[1], names[2], row))
        : Optional.empty();
  }

  private static StoredRecord read(String kind, String key, byte[] row) {
    return new StoredRecord(
        kind, key, Keys.number(row), Bytes.copyOf(row, Long.BYTES, row.length - Long.BYTES));
  }

  private static byte[] key(String kind, String key) {
    return ("record/" + kind + "/" + key).getBytes(UTF_8);
  }
}
