package dev.millrace.backup.restore;

import dev.millrace.backup.format.PageReader;
import dev.millrace.backup.format.Snapshot;
import dev.millrace.catalog.raft.CatalogImport;
import dev.millrace.catalog.state.RowImport;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/// Loads the catalog rows of a backup snapshot into a new catalog.
///
/// A snapshot lists its rows in *pages*. The *general* pages are loaded first. They cover
/// everything except file versions, such as accounts, buckets and jobs. The pages of file versions
/// follow. If the backup is damaged, the readable rows are still loaded, and a bucket whose own row
/// is lost is replaced by a stand-in named `unnamed-ID`.
final class SnapshotCatalog {

  private SnapshotCatalog() {}

  /// Reads all readable rows, and returns failure messages for what is lost.
  ///
  /// @param progress is called for each page with the size in bytes of the version rows (not the
  ///   files' contents) read so far, which is 0 during the general pages
  static List<String> read(
      Snapshot snapshot, PageReader pages, CatalogImport catalog, LongConsumer progress) {
    boolean generalRowsComplete = true;
    Map<Long, Bucket> buckets = new HashMap<>();
    for (String page : snapshot.general()) {
      progress.accept(0);
      PageReader.Rows found = pages.rows(page);
      catalog.rows().add(found.rows());
      found.rows().forEach(row -> row.bucket().ifPresent(it -> buckets.put(it.id(), it)));
      generalRowsComplete &= found.complete();
    }
    var gaps = new VersionGaps(id -> buckets.computeIfAbsent(id, RowImport::standInBucket));
    long doneBytes = 0;
    for (String page : snapshot.versions()) {
      PageReader.Rows found = pages.rows(page);
      catalog.rows().add(found.rows());
      gaps.examine(found);
      doneBytes += found.rows().stream().mapToLong(row -> row.value().length).sum();
      progress.accept(doneBytes);
    }
    List<String> failures = new ArrayList<>();
    if (!generalRowsComplete) {
      List<BucketName> unnamed =
          catalog.rows().recreateMissingRows(snapshot.featureFormat(), snapshot.createdMillis());
      failures.add(
          "restore: the backup has lost some of its accounts, rules or jobs%s: try another snapshot or target, or check permissions and policies before you resume"
              .formatted(unnamed.isEmpty() ? "" : ", and the names of the buckets " + unnamed));
    }
    gaps.describe()
        .ifPresent(gap ->
            failures.add(
                "restore: the backup has lost the versions %s, but everything else was restored: try another snapshot or target"
                    .formatted(gap)));
    return failures;
  }
}
