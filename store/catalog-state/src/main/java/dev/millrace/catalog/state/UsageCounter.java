package dev.millrace.catalog.state;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.model.BucketName;
import dev.millrace.model.Job;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.quota.Quota;
import dev.millrace.model.quota.QuotaScope;
import dev.millrace.model.quota.StorageUse;
import dev.millrace.wire.catalog.ListingRow;
import dev.millrace.wire.catalog.QuotaRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Tracks the storage used by buckets and accounts, and enforces their quotas, while one entry of
/// the catalog's log is applied. Every version is charged in full here, and [VersionIndexes] then
/// takes off those that share their content with another.
///
/// Usage totals exist only from data format 9 on, so a catalog that is upgraded to that format must
/// also count the rows that it already has. It does so in batches while writes continue: first the
/// `versions` table, then `objects`, which holds each key's current version. A cursor, made of the
/// table number and the last counted key, ensures that each row is counted exactly once. Nothing is
/// counted, and no quota is enforced, until the first batch has created the cursor.
///
/// For example, the cursor has reached `m.csv` in `versions`. A new version of `a.csv` in the same
/// bucket is counted immediately, because the scan has already passed it. A new version of `z.csv`
/// is not, because a later batch will find it.
///
/// Counting on the gateways would let concurrent writers exceed a quota, and reservations would
/// leak when a writer died.
final class UsageCounter {
  /// The maximum number of older rows counted in one batch, because a batch delays the commands
  /// after it.
  static final int BATCH_ROWS = 5000;

  /// A batch also ends after this many bytes, because the row of a large file is large.
  static final long BATCH_BYTES = 16 * ByteUnits.MIB;

  private static final List<Table> TABLES = List.of(Table.VERSIONS, Table.OBJECTS);

  /// The catalog's tables, including the changes that this entry has made so far.
  private final Overlay tables;

  private final UsageTotals totals;
  private final UsageCharges charges;
  private final VersionIndexes indexes;

  /// The position up to which rows have been counted. It is null before counting has begun, and
  /// empty once all rows are counted.
  private byte @Nullable [] cursor;

  UsageCounter(Overlay tables) {
    this.tables = tables;
    this.totals = new UsageTotals(tables);
    this.charges = new UsageCharges(tables, totals);
    this.indexes = new VersionIndexes(tables, totals);
    this.cursor =
        new QuotaRecords(get -> RecordRows.get(tables, get))
            .cursor()
            .map(Bytes::toArray)
            .orElse(null);
  }

  VersionIndexes indexes() {
    return indexes;
  }

  /// Checks the changes that a command is about to make (`records`) against the quotas, without
  /// changing any table.
  ///
  /// @throws MillraceException QUOTA_EXCEEDED
  void requireWithinQuotas(List<CatalogRecord> records) {
    if (cursor == null) {
      return;
    }
    // A job's results are charged to its owner, and the job may not be in the tables yet.
    for (CatalogRecord record : records) {
      if (record instanceof CatalogRecord.JobSet(Job job)) {
        charges.registerOwner(job);
      }
    }
    List<CatalogRecord> changes = new ArrayList<>();
    for (CatalogRecord record : records) {
      if (record instanceof CatalogRecord.VersionMoved moved
          && moved.bucketId() != moved.toBucketId()) {
        changes.add(new CatalogRecord.VersionRemoved(moved.bucketId(), moved.before()));
        changes.add(new CatalogRecord.VersionAdded(moved.toBucketId(), moved.after()));
      } else {
        changes.add(record);
      }
    }
    List<UsageCharges.Charge> all = new ArrayList<>();
    for (CatalogRecord record : changes) {
      if (record instanceof CatalogRecord.VersionAdded added) {
        charges.chargeFor(added.version(), /* added= */ true).ifPresent(all::add);
      } else if (record instanceof CatalogRecord.VersionRemoved removed) {
        charges.chargeFor(removed.version(), /* added= */ false).ifPresent(all::add);
      }
    }
    if (all.stream().map(UsageCharges.Charge::scope).anyMatch(totals::isLimited)) {
      all.addAll(indexes.corrections(changes));
      totals.requireWithinQuotas(all);
    }
  }

  /// Updates the usage totals for a version that is added or removed.
  ///
  /// @param write adds the version to the tables, or removes it from them
  void count(long bucketId, ObjectVersion version, boolean added, Runnable write) {
    byte[] key = version.key().utf8();
    if (isAlreadyCounted(Table.VERSIONS, Keys.version(bucketId, key, version.sequence()))) {
      charge(version, added);
    }
    // The usage of current versions is tracked separately, except in Millrace's own system buckets.
    // The write may change which version is current, so compare the key's row in `objects` before
    // and after the write.
    byte[] object = Keys.object(bucketId, key);
    if (version.bucket().system() || !isAlreadyCounted(Table.OBJECTS, object)) {
      indexes.update(bucketId, version, added, write);
      return;
    }
    StorageUse before = current(tables.get(Table.OBJECTS, object));
    indexes.update(bucketId, version, added, write);
    totals.add(
        QuotaScope.of(version.bucket()),
        current(tables.get(Table.OBJECTS, object)).plus(before.negated()));
  }

  /// Picks out the changes that set or delete a quota, and applies them to the totals. Call this
  /// before the changes are written.
  void applyQuotaChanges(List<RecordChange> changes) {
    for (RecordChange change : changes) {
      if (cursor != null && change.kind().equals(QuotaRecords.QUOTA)) {
        totals.changeQuota(
            new QuotaScope(change.key()),
            change.value().map(QuotaRecords::readQuota).orElse(Quota.NONE));
      }
    }
  }

  /// Removes a deleted bucket's quota, so that a later bucket with the same name doesn't inherit
  /// it.
  void removeQuota(BucketName bucket) {
    if (cursor != null) {
      totals.changeQuota(QuotaScope.of(bucket), Quota.NONE);
      RecordRows.writeWithoutRevision(
          tables, QuotaRecords.QUOTA, QuotaScope.of(bucket).key(), Optional.empty());
    }
  }

  /// Counts the next batch of older rows, unless all of them have been counted.
  void countNextBatch() {
    if (cursor == null || cursor.length > 0) {
      // The initial cursor is a single zero byte: the first table, and an empty key.
      byte[] next = countAfter(cursor == null ? new byte[1] : cursor);
      cursor = next;
      RecordRows.writeWithoutRevision(tables, QuotaRecords.CURSOR, "", Optional.of(next));
    }
    // Shared content corrects the totals, so it is indexed only after they are complete.
    if (cursor.length == 0) {
      indexes.indexNextBatch();
    }
  }

  /// Writes the totals. Call it at the end of the entry.
  void writeTotals() {
    totals.write();
  }

  /// Counts one batch of rows after a cursor, and returns the next cursor, which is empty if no
  /// rows are left. A cursor's first byte is an index into `TABLES`, and the rest is a row key.
  private byte[] countAfter(byte[] from) {
    Map<Long, BucketName> names = new Rows(tables).bucketNames();
    byte[] first = Keys.after(Arrays.copyOfRange(from, 1, from.length));
    int rowsLeft = BATCH_ROWS;
    long bytesLeft = BATCH_BYTES;
    for (Table table : TABLES.subList(from[0], TABLES.size())) {
      try (CatalogView.RowCursor rows = tables.rows(table)) {
        for (rows.seek(first); rows.valid(); rows.next()) {
          byte[] key = rows.key();
          byte[] value = rows.value();
          countRow(table, Objects.requireNonNull(names.get(Keys.bucketOf(key))), key, value);
          bytesLeft -= value.length;
          if (--rowsLeft == 0 || bytesLeft <= 0) {
            return position(table, key);
          }
        }
      }
      // The next table is scanned from its beginning.
      first = new byte[0];
    }
    return new byte[0];
  }

  private void countRow(Table table, BucketName bucket, byte[] key, byte[] value) {
    if (table == Table.VERSIONS) {
      charge(new CatalogRow(table, key, value).version(bucket), /* added= */ true);
    } else if (!bucket.system()) {
      totals.add(QuotaScope.of(bucket), current(value));
    }
  }

  private void charge(ObjectVersion version, boolean added) {
    charges
        .chargeFor(version, added)
        .ifPresent(charge -> {
          totals.add(charge.scope(), charge.change());
          charge.updateBookkeeping().run();
        });
  }

  /// Returns the usage of a key's current version, given the key's row in `objects`, if it has one.
  private static StorageUse current(byte @Nullable [] row) {
    return row == null ? StorageUse.NONE : StorageUse.ofCurrent(ListingRow.read(row).sizeBytes());
  }

  private boolean isAlreadyCounted(Table table, byte[] key) {
    return cursor != null
        && (cursor.length == 0 || Arrays.compareUnsigned(position(table, key), cursor) <= 0);
  }

  /// Encodes a row's position in the same format as the cursor.
  private static byte[] position(Table table, byte[] key) {
    return Keys.join(new byte[] {(byte) TABLES.indexOf(table)}, key);
  }
}
