package dev.millrace.catalog.state;

import dev.millrace.model.BucketSettings;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.HistoryGap;
import dev.millrace.wire.catalog.ListingRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Records the gaps ([HistoryGap]) that destroyed versions leave in a file's history. A gap is the
/// period in which a destroyed version was current, and is stored under the id of the next newer
/// version.
///
/// For example, a file has versions from 10:00, 11:00 and 12:00. Destroying the second one stores
/// the gap from 11:00 to 12:00 under the id of the third.
final class GapRows {
  private GapRows() {}

  /// Records that the versions that exist when gap recording starts may be preceded by gaps that
  /// were never recorded.
  static void beginRecording(Overlay tables, long timeMillis) {
    if (new Rows(tables).counterValue(Rows.Counter.SEQUENCE) > 0
        && get(tables, HistoryGap.UNRECORDED).isEmpty()) {
      put(tables, HistoryGap.UNRECORDED, Optional.of(new HistoryGap(0, timeMillis)));
    }
  }

  /// Records the gaps left by one command's removals. Call this after the removals have been
  /// applied to the tables.
  static void recordGaps(Overlay tables, List<CatalogRecord> records) {
    for (CatalogRecord change : records) {
      if (change instanceof CatalogRecord.VersionRemoved(long bucketId, ObjectVersion version)) {
        recordGaps(tables, bucketId, version);
      }
    }
  }

  /// Gives the removed version's successor one gap that spans up to three: the gap that was stored
  /// under the removed version, that version's own period, and the successor's existing gap.
  /// Nothing is recorded in an unversioned bucket, or if the version's id is still in use.
  private static void recordGaps(Overlay tables, long bucketId, ObjectVersion removed) {
    Optional<HistoryGap> earlierGap = get(tables, removed.id().toString());
    earlierGap.ifPresent(_ -> put(tables, removed.id().toString(), Optional.empty()));
    var rows = new Rows(tables);
    if (rows.requireBucket(removed.bucket()).settings().versioning()
            == BucketSettings.Versioning.OFF
        || rows.findPlace(removed.id()).isPresent()) {
      return;
    }
    successor(rows, bucketId, removed)
        .ifPresent(next -> {
          String key = next.id().toString();
          Optional<HistoryGap> ownGap =
              removed instanceof StoredVersion
                  ? Optional.of(new HistoryGap(removed.createdMillis(), next.createdMillis()))
                  : Optional.empty();
          put(
              tables,
              key,
              Stream.of(earlierGap, ownGap, get(tables, key))
                  .flatMap(Optional::stream)
                  .reduce(HistoryGap::span));
        });
  }

  /// Finds the next newer version of the same key.
  ///
  /// A cursor only moves from newer to older versions, and a history can be long, so this is a
  /// binary search over sequence numbers. Seeking to a number finds the newest version at or below
  /// that number, and `best` is the oldest version found so far that is newer than the removed one.
  /// Every other step probes just below `best` instead of halving the range, which ends the search
  /// quickly in a short history.
  private static Optional<ListingRow> successor(Rows rows, long bucketId, ObjectVersion removed) {
    byte[] key = removed.key().utf8();
    Optional<ListingRow> current =
        rows.current(bucketId, key).filter(it -> it.sequence() > removed.sequence());
    if (current.isEmpty()) {
      return current;
    }
    ListingRow best = current.get();
    // End the cursor just before the removed version's row, so that it never has to skip over rows
    // that were deleted earlier.
    try (CatalogView.RowCursor row =
        rows.view().rowsBefore(Table.VERSIONS, Keys.version(bucketId, key, removed.sequence()))) {
      boolean halve = false;
      for (long low = removed.sequence(); best.sequence() - low > 1; halve = !halve) {
        long probe = halve ? (low + best.sequence()) >>> 1 : best.sequence() - 1;
        row.seek(Keys.version(bucketId, key, probe));
        if (row.valid()) {
          best = ListingRow.read(row.value());
        } else {
          low = probe;
        }
      }
    }
    return Optional.of(best);
  }

  private static Optional<HistoryGap> get(Overlay tables, String key) {
    return RecordRows.get(tables, new CatalogQuery.GetRecord(HistoryGap.KIND, key))
        .map(HistoryGap::decode);
  }

  private static void put(Overlay tables, String key, Optional<HistoryGap> gap) {
    RecordRows.writeWithoutRevision(tables, HistoryGap.KIND, key, gap.map(HistoryGap::encode));
  }
}
