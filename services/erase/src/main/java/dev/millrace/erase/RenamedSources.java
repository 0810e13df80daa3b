package dev.millrace.erase;

import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.SourceRecords;
import dev.millrace.model.catalog.SourceRecords.Source;
import dev.millrace.net.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Recognises the former name of an erased file that was renamed by rewriting its bytes and then
/// deleting the source, as S3 clients do with large files. Any other source of a copy doesn't come
/// from the erased file, and stays a possible match.
///
/// A source counts as renamed only if a single copy can have taken its place. For example, a form
/// that was copied into two folders and then deleted belongs to neither.
record RenamedSources(Catalog catalog, TraceResults results) {
  /// Call it only when the search has otherwise finished, so that a source that hasn't been found
  /// is known to be gone.
  void run() {
    Map<VersionId, List<Source>> copiesBySource = new HashMap<>();
    catalog
        .records(SourceRecords.OF_COPY, "")
        .map(record -> SourceRecords.decode(record.value()))
        .filter(row -> CopyTrace.isCompleteCopy(row.getFirst(), row.get(1)))
        .filter(
            row -> !row.get(1).isLocal() && results.derivation(row.get(1).version()).isPresent())
        .forEach(row ->
            copiesBySource
                .computeIfAbsent(row.get(1).version(), _ -> new ArrayList<>())
                .add(row.getFirst()));
    copiesBySource.forEach(this::examine);
  }

  private void examine(VersionId source, List<Source> copies) {
    List<Optional<Derivation>> successors =
        copies.stream()
            .filter(copy -> !results.foundExisting(source) || isRename(source, copy.version()))
            .map(copy ->
                results.isSpared(copy.version())
                    ? Optional.<Derivation>empty()
                    : Derivation.closest(
                        results.derivationWithName(copy.version()),
                        results.derivationOfSharedData(copy)))
            .toList();
    if (successors.stream().allMatch(Optional::isPresent)) {
      successors.stream()
          .flatMap(Optional::stream)
          .max(Comparator.comparing(Derivation::group))
          .ifPresent(it ->
              results.recordDerivation(source, it.withReason("a former name of " + it.reason())));
    }
  }

  private boolean isRename(VersionId sourceId, VersionId copyId) {
    Optional<TracedVersion> source = results.version(sourceId);
    Optional<TracedVersion> copy = results.version(copyId);
    return source.isPresent()
        && copy.isPresent()
        && RenameTrace.deletedMillis(catalog, source.get())
            .filter(millis ->
                RenameTrace.isRename(
                    source.get().createdMillis(), copy.get().createdMillis(), millis))
            .isPresent();
  }
}
