package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Limits;
import dev.millrace.model.BucketName;
import dev.millrace.model.ContentTag;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.model.catalog.VacatedLink;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Writes a [VacatedLink] for each share link whose file or folder one command removes. Create an
/// instance before the command's changes are applied, and call [#finishCommand] afterwards.
///
/// Only the net effect counts. Replacing a file, or renaming the only file within a folder, vacates
/// nothing.
final class VacatedLinkRows {
  /// A file or folder, which is identified by its bucket's id in the tables and by name in links.
  private record Name(long bucketId, KeyScope scope) {}

  private final Overlay tables;
  private final Rows rows;
  private final Map<BucketName, Boolean> hasLinks = new HashMap<>();

  /// The files that the command may remove and their folders, each with the content that it had.
  private final Map<Name, ContentTag> candidates = new LinkedHashMap<>();

  VacatedLinkRows(Overlay tables, List<CatalogRecord> records) {
    this.tables = tables;
    this.rows = new Rows(tables);
    for (CatalogRecord change : records) {
      if (change instanceof CatalogRecord.VersionRemoved(long bucketId, ObjectVersion version)) {
        addCandidate(bucketId, version);
      } else if (change instanceof CatalogRecord.VersionAdded(long bucketId, DeleteMarker marker)) {
        addCandidate(bucketId, marker);
      } else if (change instanceof CatalogRecord.VersionMoved moved) {
        addCandidate(moved.bucketId(), moved.before());
      }
    }
  }

  private void addCandidate(long bucketId, ObjectVersion changed) {
    BucketName bucket = changed.bucket();
    if (!hasLinks.computeIfAbsent(bucket, _ -> !linkEntries(bucket + "/", 1).isEmpty())) {
      return;
    }
    rows.current(bucketId, changed.key().utf8())
        .map(row -> rows.version(bucket, changed.key(), bucketId, row.sequence()))
        .filter(StoredVersion.class::isInstance)
        .map(file -> ContentTag.of((StoredVersion) file))
        .ifPresent(content ->
            // A bucket's root folder exists even without files.
            KeyScope.of(bucket, changed.key()).withAncestors().stream()
                .filter(scope -> !scope.path().isEmpty())
                .forEach(scope -> candidates.put(new Name(bucketId, scope), content)));
  }

  void finishCommand() {
    candidates.forEach((name, content) -> {
      String term = name.scope() + "\0";
      List<StoredRecord> entries = linkEntries(term, Long.MAX_VALUE);
      if (!entries.isEmpty() && !exists(name)) {
        var vacated =
            new VacatedLink(
                rows.counterValue(Rows.Counter.SEQUENCE), VacatedLink.fingerprint(content));
        entries.forEach(entry -> writeUnlessPresent(entry.key().substring(term.length()), vacated));
      }
    });
  }

  private List<StoredRecord> linkEntries(String prefix, long limit) {
    int pageEntries = (int) Math.min(limit, Limits.PAGE_ENTRIES);
    return Page.<StoredRecord>stream(last ->
            RecordRows.page(
                tables,
                new CatalogQuery.ListRecords(
                    VacatedLink.LINK_INDEX, prefix, last.map(StoredRecord::key), pageEntries)))
        .limit(limit)
        .toList();
  }

  private boolean exists(Name name) {
    byte[] key = Keys.object(name.bucketId(), name.scope().path().getBytes(UTF_8));
    return name.scope().folder()
        ? tables.hasRows(Table.OBJECTS, key)
        : tables.get(Table.OBJECTS, key) != null;
  }

  private void writeUnlessPresent(String key, VacatedLink vacated) {
    if (RecordRows.get(tables, new CatalogQuery.GetRecord(VacatedLink.KIND, key)).isEmpty()) {
      RecordRows.writeWithoutRevision(tables, VacatedLink.KIND, key, Optional.of(vacated.encode()));
    }
  }
}
