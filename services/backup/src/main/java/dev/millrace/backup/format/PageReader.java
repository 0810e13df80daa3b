package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import dev.millrace.catalog.state.CatalogRow;
import dev.millrace.model.Bucket;
import dev.millrace.model.catalog.StoredRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Reads the catalog rows of a backup [Snapshot]. A snapshot refers to its rows through *pages*,
/// each of which is a stored list of row ids. *General* rows are all those that don't describe file
/// versions. Not thread-safe.
public final class PageReader {

  /// The rows of a page, in order.
  ///
  /// @param gaps the indices in `rows` before which rows are missing. If rows are missing at the
  ///   end, it contains `rows.size()`
  public record Rows(List<CatalogRow> rows, Set<Integer> gaps) {
    public boolean complete() {
      return gaps.isEmpty();
    }
  }

  private final BlobIndex index;
  private final PackReader packs;

  public PageReader(BlobIndex index) {
    this.index = index;
    this.packs = new PackReader(index.repository());
  }

  /// Returns the ids in a page, or empty if the page is lost.
  public Optional<List<Id128>> ids(String page) {
    List<Id128> ids = new ArrayList<>();
    read(
        List.of(Id128.parse(page)),
        (_, blob, length) -> {
          for (ByteBuffer bytes = ByteBuffer.wrap(blob, 0, length); bytes.hasRemaining(); ) {
            ids.add(Ids.get(bytes));
          }
        });
    return ids.isEmpty() ? Optional.empty() : Optional.of(ids);
  }

  public Rows rows(String page) {
    List<Id128> ids = ids(page).orElse(List.of());
    Map<Id128, CatalogRow> rows = new HashMap<>();
    read(ids, (id, blob, length) -> rows.put(id, Blobs.row(blob, length)));
    List<CatalogRow> found = new ArrayList<>();
    Set<Integer> gaps = new HashSet<>(ids.isEmpty() ? List.of(0) : List.of());
    for (Id128 id : ids) {
      CatalogRow row = rows.get(id);
      if (row == null) {
        gaps.add(found.size());
      } else {
        found.add(row);
      }
    }
    return new Rows(found, gaps);
  }

  /// The buckets of a snapshot whose rows can be read, by id.
  public Map<Long, Bucket> buckets(Snapshot snapshot) {
    Map<Long, Bucket> buckets = new HashMap<>();
    generalRows(snapshot).forEach(row -> row.bucket().ifPresent(it -> buckets.put(it.id(), it)));
    return buckets;
  }

  /// The general rows of a snapshot that can be read. The stream is lazy.
  public Stream<CatalogRow> generalRows(Snapshot snapshot) {
    return snapshot.general().stream().flatMap(page -> rows(page).rows().stream());
  }

  /// Streams the readable general records of a snapshot.
  public Stream<StoredRecord> records(Snapshot snapshot) {
    return generalRows(snapshot).flatMap(row -> row.record().stream());
  }

  private void read(List<Id128> ids, PackReader.Sink sink) {
    index.locate(ids).forEach(selection -> index.read(packs, selection, sink));
  }
}
