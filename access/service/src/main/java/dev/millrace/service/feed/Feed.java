package dev.millrace.service.feed;

import dev.millrace.model.BucketName;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.FeedEntry;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.net.Catalog;
import dev.millrace.service.records.Kind;
import dev.millrace.service.records.Records;
import dev.millrace.service.records.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// The changes to the files of a bucket, in the order of their commits. Each subscriber has a
/// durable cursor, and entries stay until all cursors have passed them, or until the feed has
/// [FeedEntry#CAPACITY] later ones. A feed belongs to the name of its bucket, so it goes on when
/// the bucket is deleted and made again. Thread-safe.
public final class Feed {
  /// @param position of the last entry that the subscriber has finished with
  record Cursor(long position) {}

  record Enabled() {}

  /// Its key is `BUCKET/SUBSCRIBER`.
  private static final Kind<Cursor> CURSORS =
      new Kind<>("feed-cursor", Cursor.class, Kind.Access.NONE);

  private static final Kind<Enabled> ENABLED =
      new Kind<>(FeedEntry.ENABLED, Enabled.class, Kind.Access.NONE);

  /// Entries that follow a position.
  ///
  /// @param missed how many entries before these were dropped unread
  /// @param end the position from which to go on. Erased entries count, but are not in `entries`
  public record Batch(List<FeedEntry> entries, long missed, long end) {}

  private final Catalog catalog;
  private final Records records;
  private final BucketName bucket;

  public Feed(Catalog catalog, BucketName bucket) {
    this.catalog = catalog;
    this.records = new Records(catalog);
    this.bucket = bucket;
  }

  public static List<Kind<?>> kinds() {
    return List.of(CURSORS, ENABLED);
  }

  /// Gives a subscriber every change from this moment on. One that exists keeps its cursor.
  ///
  /// @param together changes of the same commit
  /// @throws MillraceException UNSUPPORTED until the upgrade of a cluster is finished
  public void subscribe(String subscriber, RecordChange... together) {
    records.requireUpgraded();
    List<RecordChange> changes = new ArrayList<>(List.of(together));
    changes.add(ENABLED.put(bucket.value(), new Enabled()));
    if (cursor(subscriber).isEmpty()) {
      changes.add(CURSORS.create(key(subscriber), new Cursor(head())));
    }
    records.change(changes);
  }

  /// Removes a cursor. After the last one, the catalog stops writing entries.
  public void unsubscribe(String subscriber) {
    var _ =
        Records.retrying(() -> {
          // Each subscription rewrites this record, so one that comes between is noticed.
          Optional<Row<Enabled>> enabled = records.get(ENABLED, bucket.value());
          records.change(CURSORS.delete(key(subscriber)));
          if (enabled.isPresent() && !records.any(CURSORS, key(""))) {
            records.change(ENABLED.delete(enabled.get()));
          }
          return subscriber;
        });
    trim();
  }

  /// The position of the last entry; 0 before the first.
  public long head() {
    return catalog
        .query(new CatalogQuery.GetRecord(FeedEntry.HEAD, bucket.value()))
        .map(head -> ByteBuffer.wrap(head.value().toArray()).getLong())
        .orElse(0L);
  }

  /// The position of a subscriber; absent when there is no such subscriber.
  public Optional<Row<Long>> cursor(String subscriber) {
    return records
        .get(CURSORS, key(subscriber))
        .map(row -> new Row<>(row.key(), row.revision(), row.value().position()));
  }

  /// Reads up to `limit` entries, at most 1,000.
  public Batch read(long after, int limit) {
    long head = head();
    List<StoredRecord> page =
        head <= after
            ? List.of()
            : catalog
                .query(
                    new CatalogQuery.ListRecords(
                        FeedEntry.KIND,
                        key(""),
                        Optional.of(FeedEntry.recordKey(bucket, after)),
                        limit))
                .entries();
    long end = page.isEmpty() ? Math.max(head, after) : FeedEntry.positionOf(page.getLast());
    return new Batch(
        page.stream().flatMap(record -> FeedEntry.decode(record).stream()).toList(),
        end - after - page.size(),
        end);
  }

  /// The change that moves a cursor, unless another process has moved or removed it.
  public static RecordChange advance(Row<Long> cursor, long position) {
    return CURSORS.put(cursor.key(), new Cursor(position)).expecting(cursor.revision());
  }

  /// Deletes the entries that all cursors have passed.
  public void trim() {
    long head = head();
    long passed =
        records.stream(CURSORS, key(""))
            .mapToLong(row -> row.value().position())
            .min()
            .orElse(head);
    change(
        stored()
            .takeWhile(record -> FeedEntry.positionOf(record) <= passed)
            .map(record -> RecordChange.delete(FeedEntry.KIND, record.key())));
  }

  /// Empties the selected entries, so that their names are gone.
  public void erase(Predicate<FeedEntry> selected) {
    change(
        stored()
            .filter(record -> FeedEntry.decode(record).filter(selected).isPresent())
            .map(FeedEntry::erase));
  }

  private Stream<StoredRecord> stored() {
    return CatalogQuery.ListRecords.all(catalog::query, FeedEntry.KIND, key(""));
  }

  private void change(Stream<RecordChange> changes) {
    changes.gather(Gatherers.windowFixed(RecordChange.COMMAND_CHANGES)).forEach(records::change);
  }

  private String key(String subscriber) {
    return bucket + "/" + subscriber;
  }
}
