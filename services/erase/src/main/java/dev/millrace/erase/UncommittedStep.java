package dev.millrace.erase;

import dev.millrace.model.Job;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Step;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.MoveRecord;
import dev.millrace.net.Catalog;
import dev.millrace.wire.task.StepTable;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Traces a workflow step that is still running, or ended without committing. The catalog doesn't
/// have its list of inputs, but its log and any output that it kept for a retry may contain data
/// from the files being erased.
///
/// A file that was bound by name counts as read. So does one in the report of a step that kept its
/// output. For any other file in a bound folder, the step is only `POSSIBLE`.
record UncommittedStep(
    Catalog catalog, ErasureScope scope, TraceResults results, Job job, Step step) {

  /// Returns the derivation of the most closely related file that the step read or could read.
  Optional<Derivation> closestInput() {
    return Stream.concat(opened(), results.all().stream().flatMap(this::readable))
        .reduce(Derivation::closer);
  }

  private Stream<Derivation> opened() {
    return CatalogQuery.GetTasks.all(catalog::query, job.id())
        .flatMap(result -> StepTable.read(result).opened().stream())
        .flatMap(id -> results.derivationWithName(id).stream());
  }

  private Stream<Derivation> readable(TracedVersion version) {
    // A later version can stand for an earlier one that it replaced in a bucket without versions.
    boolean existed = version.createdMillis() <= job.createdMillis();
    if (!existed && !scope.coversAt(version.name(), job.createdMillis())) {
      return Stream.empty();
    }
    List<KeyScope> names = names(version);
    return step.binds().stream()
        .filter(bind -> names.stream().anyMatch(name -> bind.covers(name.bucket(), name.path())))
        .map(bind ->
            existed && !bind.isFolder()
                ? version.derivationTo("")
                : version
                    .derivationTo("a folder that held ")
                    .noCloserThan(DerivationDistance.POSSIBLE));
  }

  /// The version's current name, and those that it had before it was moved.
  private List<KeyScope> names(TracedVersion version) {
    return Stream.concat(
            Stream.of(version.name()),
            scope.moves().stream()
                .filter(move -> move.versions().contains(version.id()))
                .map(MoveRecord::from))
        .toList();
  }
}
