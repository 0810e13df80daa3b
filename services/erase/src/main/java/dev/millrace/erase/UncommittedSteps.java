package dev.millrace.erase;

import dev.millrace.model.Job;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Step;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.MoveRecord;
import dev.millrace.net.Catalog;
import dev.millrace.wire.task.StepTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Traces the workflow steps that are still running, or ended without committing. The catalog
/// doesn't have their lists of inputs, but a step's log and any output that it kept for a retry may
/// contain data from the files being erased. An instance serves one pass over the jobs, during
/// which no versions are found. Not thread-safe.
///
/// A file that was bound by name counts as read. So does one in the report of a step that kept its
/// output. For any other file in a bound folder, the step is only `POSSIBLE`.
final class UncommittedSteps {
  private final Catalog catalog;
  private final ErasureScope scope;
  private final TraceResults results;

  /// The found versions under their current and former names, as `BUCKET/KEY`.
  private final NavigableMap<String, List<TracedVersion>> byName = new TreeMap<>();

  private final Map<KeyScope, List<TracedVersion>> byBind = new HashMap<>();

  UncommittedSteps(Catalog catalog, ErasureScope scope, TraceResults results) {
    this.catalog = catalog;
    this.scope = scope;
    this.results = results;
    results.all().forEach(version -> index(version.name(), version));
    for (MoveRecord move : scope.moves()) {
      move.versions().forEach(id -> results.version(id).ifPresent(it -> index(move.from(), it)));
    }
  }

  private void index(KeyScope name, TracedVersion version) {
    byName.computeIfAbsent(name.toString(), _ -> new ArrayList<>()).add(version);
  }

  /// Returns the derivation of the most closely related file that a step read or could read.
  Optional<Derivation> closestInput(Job job, Step step) {
    return Stream.concat(
            opened(job),
            step.binds().stream().flatMap(it -> readable(job, new KeyScope(it.bucket(), it.key()))))
        .reduce(Derivation::closer);
  }

  private Stream<Derivation> opened(Job job) {
    return CatalogQuery.GetTasks.all(catalog::query, job.id())
        .flatMap(result -> StepTable.read(result).opened().stream())
        .flatMap(id -> results.derivationWithName(id).stream());
  }

  private Stream<Derivation> readable(Job job, KeyScope bind) {
    long millis = job.createdMillis();
    return byBind.computeIfAbsent(bind, this::candidates).stream()
        // A later version can stand for an earlier one that it replaced in a bucket without
        // versions.
        .filter(it -> it.createdMillis() <= millis || scope.coversAt(it.name(), millis))
        .limit(bind.folder() ? 1 : Long.MAX_VALUE)
        .map(it ->
            it.createdMillis() <= millis && !bind.folder()
                ? it.derivationTo("")
                : it.derivationTo("a folder that held ").noCloserThan(DerivationDistance.POSSIBLE));
  }

  /// Returns the versions in a bind that can decide a step's derivation, closest first. A version
  /// can't if one that is at least as close already existed, unless its name is being erased.
  private List<TracedVersion> candidates(KeyScope bind) {
    String first = bind.toString();
    // `0` is the character after `/`.
    String last = bind.folder() ? first.substring(0, first.length() - 1) + "0" : first;
    List<TracedVersion> sorted =
        byName
            .subMap(first, /* fromInclusive= */ true, last, /* toInclusive= */ !bind.folder())
            .values()
            .stream()
            .flatMap(List::stream)
            .sorted(
                Comparator.comparing((TracedVersion it) -> it.lead().group())
                    .thenComparingLong(TracedVersion::createdMillis))
            .toList();
    List<TracedVersion> candidates = new ArrayList<>();
    long oldestMillis = Long.MAX_VALUE;
    for (TracedVersion version : sorted) {
      if (version.createdMillis() < oldestMillis || scope.coversAt(version.name(), 0)) {
        candidates.add(version);
      }
      oldestMillis = Math.min(oldestMillis, version.createdMillis());
    }
    return candidates;
  }
}
