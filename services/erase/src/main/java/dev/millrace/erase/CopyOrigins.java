package dev.millrace.erase;

import dev.millrace.model.ContentTag;
import dev.millrace.model.JobId;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.SourceRecords;
import dev.millrace.model.catalog.SourceRecords.Source;
import dev.millrace.net.Catalog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Maps copies back to the job results that they were made from, so that an erasure can trace a
/// copy through the job's inputs. This is needed because a copy whose data was rewritten doesn't
/// record the producing job itself. This class follows chains of complete copies of any length, and
/// stores nothing for copies of uploads. Not thread-safe.
final class CopyOrigins {
  private final Map<VersionId, Source> resultByCopy = new HashMap<>();
  private final Map<StoredDataId, Source> resultByStoredBytes = new HashMap<>();
  private final Set<VersionId> copiedResultIds = new HashSet<>();

  /// The copied results that still exist. They are preferred to what a copy record says about them,
  /// because older copy records lack `Source.mark`, which identifies the job input that a result
  /// was made from.
  private final Map<VersionId, Source> existingResults = new HashMap<>();

  /// The contents of the copies that may come from a result, or from parts of files.
  private final Set<ContentTag> possiblyDerivedContents = new HashSet<>();

  CopyOrigins(Catalog catalog) {
    int sizeBefore;
    do {
      sizeBefore = size();
      CatalogQuery.ListRecords.all(catalog::query, SourceRecords.OF_COPY, "")
          .forEach(record -> followCopyRecord(SourceRecords.decode(record.value())));
      if (size() > sizeBefore) {
        VersionScan.all(catalog).map(Source::of).forEach(this::examine);
      }
    } while (size() > sizeBefore);
  }

  private int size() {
    return resultByCopy.size() + resultByStoredBytes.size() + possiblyDerivedContents.size();
  }

  private void followCopyRecord(List<Source> row) {
    Source copy = row.getFirst();
    Source source = row.getLast();
    if (copy.producer().isPresent() || source.isLocal()) {
      return;
    }
    boolean isCompleteCopy = CopyTrace.isCompleteCopy(copy, source);
    if (!isCompleteCopy || source.producer().isPresent() || mayBeDerived(source.content())) {
      possiblyDerivedContents.add(copy.content());
    }
    if (isCompleteCopy) {
      originalResult(source).ifPresent(result -> add(copy, result));
    }
  }

  private void examine(Source version) {
    if (copiedResultIds.contains(version.version())) {
      existingResults.put(version.version(), version);
    } else if (version.producer().isEmpty()) {
      originalResult(version).ifPresent(result -> add(version, result));
    }
  }

  private void add(Source copy, Source result) {
    copiedResultIds.add(result.version());
    resultByCopy.put(copy.version(), result);
    StoredDataId.of(copy).ifPresent(dataId -> resultByStoredBytes.put(dataId, result));
  }

  /// Returns the version itself if it is a job result, or else the result of which it is a complete
  /// copy.
  Optional<Source> originalResult(Source version) {
    return Optional.of(version)
        .filter(it -> it.producer().isPresent())
        .or(() -> Optional.ofNullable(resultByCopy.get(version.version())))
        .or(() -> StoredDataId.of(version).map(resultByStoredBytes::get))
        .map(it -> existingResults.getOrDefault(it.version(), it));
  }

  /// Returns the job that produced a version or the version's original.
  Optional<JobId> producer(TracedVersion version) {
    return version
        .producer()
        .or(() -> Optional.ofNullable(resultByCopy.get(version.id())).flatMap(Source::producer));
  }

  /// Returns whether a copied result still exists.
  boolean exists(Source result) {
    return existingResults.containsKey(result.version());
  }

  /// Returns whether an apparent upload with this content may really be a copy whose chain has a
  /// missing link.
  boolean mayBeDerived(ContentTag content) {
    return possiblyDerivedContents.contains(content);
  }
}
