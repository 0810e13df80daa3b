package dev.millrace.catalog.state;

import dev.millrace.base.Bytes;
import dev.millrace.catalog.state.SharedContentRows.References;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.quota.QuotaScope;
import dev.millrace.model.quota.StorageUse;
import dev.millrace.wire.catalog.ListingRow;
import dev.millrace.wire.catalog.QuotaRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Maintains the two indexes that data format 14 derives from the versions in users' buckets:
/// [SharedContentRows] and [FolderRows]. An instance lasts for one log entry.
///
/// An upgraded catalog indexes its older versions in batches, in the way that [UsageCounter]
/// describes. The cursor is a row key of the `versions` table, and a version is in the indexes if
/// and only if its row is at or before the cursor.
final class VersionIndexes {
  /// A cursor that is before every row, because bucket ids start at 1.
  private static final byte[] START = {0};

  /// A key in a bucket.
  private record Name(long bucketId, Bytes key) {}

  /// A planned change to the references of one content, with a version that has that content.
  private record Planned(StoredVersion sample, References change) {}

  private final Overlay tables;
  private final Rows rows;
  private final UsageTotals totals;
  private final FolderRows folders;

  /// Null before format 14, and empty once all versions are indexed.
  private byte @Nullable [] cursor;

  VersionIndexes(Overlay tables, UsageTotals totals) {
    this.tables = tables;
    this.rows = new Rows(tables);
    this.totals = totals;
    this.folders = new FolderRows(tables);
    this.cursor = cursor(tables);
  }

  private static byte @Nullable [] cursor(CatalogView view) {
    return new QuotaRecords(get -> RecordRows.get(view, get))
        .indexCursor()
        .map(Bytes::toArray)
        .orElse(null);
  }

  /// Whether the indexes cover all versions.
  static boolean isComplete(CatalogView view) {
    byte[] cursor = cursor(view);
    return cursor != null && cursor.length == 0;
  }

  FolderRows folders() {
    return folders;
  }

  /// Starts indexing, unless it has been started.
  void begin() {
    if (cursor == null) {
      setCursor(START);
    }
  }

  private void setCursor(byte[] next) {
    cursor = next;
    RecordRows.writeWithoutRevision(
        tables, QuotaRecords.CURSOR, QuotaRecords.INDEXES, Optional.of(next));
  }

  /// Indexes the next batch of older versions, if there are any.
  void indexNextBatch() {
    if (cursor == null || cursor.length == 0) {
      return;
    }
    Map<Long, BucketName> names = rows.bucketNames();
    byte[] next = {};
    int rowsLeft = UsageCounter.BATCH_ROWS;
    long bytesLeft = UsageCounter.BATCH_BYTES;
    try (CatalogView.RowCursor scan = tables.rows(Table.VERSIONS)) {
      for (scan.seek(Keys.after(cursor)); scan.valid() && next.length == 0; scan.next()) {
        var row = new CatalogRow(Table.VERSIONS, scan.key(), scan.value());
        BucketName bucket = Objects.requireNonNull(names.get(row.bucketId()));
        if (!bucket.system() && row.version(bucket) instanceof StoredVersion version) {
          boolean current = isCurrent(row.bucketId(), version);
          count(row.bucketId(), version, new References(1, current ? 1 : 0));
          if (current) {
            folders.countOlderFile(row.bucketId(), version);
          }
        }
        bytesLeft -= row.value().length;
        if (--rowsLeft == 0 || bytesLeft <= 0) {
          next = row.key();
        }
      }
    }
    setCursor(next);
  }

  /// Updates the indexes for a version that is added or removed.
  ///
  /// @param write adds the version to the tables, or removes it from them
  void update(long bucketId, ObjectVersion version, boolean added, Runnable write) {
    if (cursor == null || version.bucket().system()) {
      write.run();
      return;
    }
    // A new version is always its key's newest. Removing an old one leaves the current one alone.
    boolean changesCurrent = added || isCurrent(bucketId, version);
    if (changesCurrent) {
      currentFile(bucketId, version)
          .ifPresent(file -> {
            count(bucketId, file, new References(0, -1));
            folders.fileDisappeared(bucketId, file);
          });
    }
    write.run();
    if (added) {
      indexed(bucketId, version).ifPresent(file -> countAsCurrent(bucketId, file, 1));
      return;
    }
    indexed(bucketId, version).ifPresent(file -> count(bucketId, file, new References(-1, 0)));
    if (changesCurrent) {
      currentFile(bucketId, version).ifPresent(file -> countAsCurrent(bucketId, file, 0));
    }
  }

  /// @param addedVersions 1 for a new version, and 0 for an older one that is current again
  private void countAsCurrent(long bucketId, StoredVersion file, int addedVersions) {
    count(bucketId, file, new References(addedVersions, 1));
    folders.fileAppeared(bucketId, file);
  }

  /// Updates the indexes for a version whose bytes have been rewritten to other chunks.
  void replaceChunks(long bucketId, StoredVersion before, StoredVersion after) {
    if (indexed(bucketId, before).isPresent()) {
      int current = isCurrent(bucketId, before) ? 1 : 0;
      count(bucketId, before, new References(-1, -current));
      count(bucketId, after, new References(1, current));
    }
  }

  /// Indexes a version that is being restored from a backup. The backup has the usage totals and
  /// the folders' rows, so only the content's references are derived.
  void restore(long bucketId, ObjectVersion version, boolean current) {
    indexed(bucketId, version)
        .ifPresent(file ->
            SharedContentRows.add(
                tables, SharedContentRows.key(bucketId, file), new References(1, current ? 1 : 0)));
  }

  private void count(long bucketId, StoredVersion version, References change) {
    Bytes key = SharedContentRows.key(bucketId, version);
    StorageUse correction = SharedContentRows.correction(tables, key, version.sizeBytes(), change);
    totals.add(QuotaScope.of(version.bucket()), correction);
    SharedContentRows.add(tables, key, change);
  }

  /// Returns the corrections for shared content that a command's records would cause, without
  /// changing any table. It leaves out older versions that become current again, so that a quota
  /// never prevents a deletion.
  List<UsageCharges.Charge> corrections(List<CatalogRecord> records) {
    Map<Bytes, Planned> planned = new LinkedHashMap<>();
    // The file that each changed key has at this point of the command.
    Map<Name, Optional<StoredVersion>> current = new LinkedHashMap<>();
    for (CatalogRecord record : records) {
      if (record instanceof CatalogRecord.VersionAdded(long bucketId, ObjectVersion version)) {
        Optional<StoredVersion> file = indexed(bucketId, version);
        plan(planned, bucketId, plannedCurrent(current, bucketId, version), 0, -1);
        plan(planned, bucketId, file, 1, 1);
        current.put(name(bucketId, version), file);
      } else if (record instanceof CatalogRecord.VersionRemoved(long bucketId, var version)) {
        boolean wasCurrent =
            plannedCurrent(current, bucketId, version)
                .filter(file -> file.sequence() == version.sequence())
                .isPresent();
        plan(planned, bucketId, indexed(bucketId, version), -1, wasCurrent ? -1 : 0);
      }
    }
    List<UsageCharges.Charge> charges = new ArrayList<>();
    planned.forEach((key, it) ->
        charges.add(
            new UsageCharges.Charge(
                QuotaScope.of(it.sample().bucket()),
                SharedContentRows.correction(tables, key, it.sample().sizeBytes(), it.change()),
                () -> {})));
    return charges;
  }

  private Optional<StoredVersion> plannedCurrent(
      Map<Name, Optional<StoredVersion>> current, long bucketId, ObjectVersion at) {
    return current.computeIfAbsent(name(bucketId, at), _ -> currentFile(bucketId, at));
  }

  private static Name name(long bucketId, ObjectVersion version) {
    return new Name(bucketId, Bytes.copyOf(version.key().utf8()));
  }

  private static void plan(
      Map<Bytes, Planned> planned,
      long bucketId,
      Optional<StoredVersion> version,
      int versions,
      int current) {
    version.ifPresent(file ->
        planned.merge(
            SharedContentRows.key(bucketId, file),
            new Planned(file, new References(versions, current)),
            (first, second) -> new Planned(file, first.change().plus(second.change()))));
  }

  private boolean isCurrent(long bucketId, ObjectVersion version) {
    return rows.current(bucketId, version.key().utf8())
        .filter(row -> row.sequence() == version.sequence())
        .isPresent();
  }

  /// Returns the current file under the same key as `at`, if there is one and it is indexed.
  private Optional<StoredVersion> currentFile(long bucketId, ObjectVersion at) {
    return Optional.ofNullable(tables.get(Table.OBJECTS, Keys.object(bucketId, at.key().utf8())))
        .map(row -> rows.version(at.bucket(), at.key(), bucketId, ListingRow.read(row).sequence()))
        .flatMap(file -> indexed(bucketId, file));
  }

  /// Returns the version, if it has content and belongs in the indexes.
  private Optional<StoredVersion> indexed(long bucketId, ObjectVersion version) {
    if (cursor == null || version.bucket().system() || !(version instanceof StoredVersion file)) {
      return Optional.empty();
    }
    byte[] row = Keys.version(bucketId, version.key().utf8(), version.sequence());
    return cursor.length == 0 || Arrays.compareUnsigned(row, cursor) <= 0
        ? Optional.of(file)
        : Optional.empty();
  }
}
