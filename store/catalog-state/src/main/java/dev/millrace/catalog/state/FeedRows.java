package dev.millrace.catalog.state;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.FeedEntry;
import dev.millrace.model.catalog.FeedOrigin;
import dev.millrace.model.catalog.StoredRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Appends the changes made by one catalog command to the change feeds of their buckets. A change
/// feed is a bucket's bounded log of added and removed versions ([FeedEntry]), which rules and
/// event notifications read.
final class FeedRows {
  private FeedRows() {}

  /// Appends an entry for each version that the command added or removed. A removal is left out if
  /// the command has already added a version of that key, as an overwrite in an unversioned bucket
  /// does. A rename appears as an addition under the new name and a removal under the old one.
  static void append(
      Overlay tables, CatalogCommand<?> command, List<CatalogRecord> records, long timeMillis) {
    Set<ObjectRef> written = new HashSet<>();
    for (CatalogRecord change : records) {
      if (change instanceof CatalogRecord.VersionAdded(long bucketId, ObjectVersion version)
          && hasFeed(tables, version.bucket())) {
        written.add(ObjectRef.current(version.bucket(), version.key()));
        append(tables, bucketId, version, true, timeMillis, FeedOrigin.of(command));
      } else if (change
              instanceof CatalogRecord.VersionRemoved(long bucketId, ObjectVersion version)
          && hasFeed(tables, version.bucket())
          && !written.contains(ObjectRef.current(version.bucket(), version.key()))) {
        append(tables, bucketId, version, false, timeMillis, FeedOrigin.of(command));
      } else if (change instanceof CatalogRecord.MoveAnnounced(var before, var after)) {
        announce(tables, after, true, timeMillis, command);
        announce(tables, before, false, timeMillis, command);
      }
    }
  }

  private static void announce(
      Overlay tables,
      ObjectVersion version,
      boolean added,
      long timeMillis,
      CatalogCommand<?> command) {
    if (hasFeed(tables, version.bucket())) {
      long bucketId = new Rows(tables).requireBucket(version.bucket()).id();
      append(tables, bucketId, version, added, timeMillis, FeedOrigin.of(command));
    }
  }

  private static void append(
      Overlay tables,
      long bucketId,
      ObjectVersion version,
      boolean added,
      long timeMillis,
      FeedOrigin origin) {
    BucketName bucket = version.bucket();
    // The `HEAD` record holds the position of the feed's newest entry.
    long position =
        1
            + get(tables, FeedEntry.HEAD, bucket)
                .map(head -> Keys.number(head.value().toArray()))
                .orElse(0L);
    byte[] entry = FeedEntry.of(position, timeMillis, bucketId, version, added, origin).encode();
    RecordRows.writeWithoutRevision(
        tables, FeedEntry.HEAD, bucket.value(), Optional.of(Keys.number(position)));
    RecordRows.writeWithoutRevision(
        tables, FeedEntry.KIND, FeedEntry.recordKey(bucket, position), Optional.of(entry));
    if (position > FeedEntry.CAPACITY) {
      String oldest = FeedEntry.recordKey(bucket, position - FeedEntry.CAPACITY);
      RecordRows.writeWithoutRevision(tables, FeedEntry.KIND, oldest, Optional.empty());
    }
  }

  private static boolean hasFeed(Overlay tables, BucketName bucket) {
    return get(tables, FeedEntry.ENABLED, bucket).isPresent();
  }

  private static Optional<StoredRecord> get(Overlay tables, String kind, BucketName bucket) {
    return RecordRows.get(tables, new CatalogQuery.GetRecord(kind, bucket.value()));
  }
}
