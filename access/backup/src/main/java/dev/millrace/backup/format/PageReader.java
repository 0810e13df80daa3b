package dev.millrace.backup.format;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.catalog.state.CatalogRow;
import dev.millrace.model.catalog.StoredRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the pages of a snapshot, and the rows that they list. Not thread-safe.
public final class PageReader {

  /// The rows of a page, in their order.
  ///
  /// @param complete false when the page or some of its rows are lost
  public record Rows(List<CatalogRow> rows, boolean complete) {}

  private final BlobIndex index;
  private final PackReader packs;

  public PageReader(BlobIndex index) {
    this.index = index;
    this.packs = new PackReader(index.repository());
  }

  /// The ids in a page; absent when it is lost.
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
    return new Rows(
        ids.stream().map(rows::get).filter(Objects::nonNull).toList(),
        !ids.isEmpty() && rows.size() == ids.size());
  }

  /// All rows of a page, or CORRUPT_DATA.
  public List<CatalogRow> requireRows(String page) {
    Rows found = rows(page);
    if (!found.complete) {
      throw index
          .repository()
          .target()
          .failure(
              ErrorCode.CORRUPT_DATA,
              "a part of the snapshot's catalog is lost: see 'millrace backup verify', and use another snapshot or target");
    }
    return found.rows;
  }

  /// The general records of a snapshot. The stream is lazy.
  public Stream<StoredRecord> records(Snapshot snapshot) {
    return snapshot.general().stream()
        .flatMap(page -> requireRows(page).stream())
        .flatMap(row -> row.record().stream());
  }

  private void read(List<Id128> ids, PackReader.Sink sink) {
    index.locate(ids).forEach(selection -> packs.read(selection, sink));
  }
}
