package dev.millrace.catalog.state;

import dev.millrace.model.JobId;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.Overwrite;
import dev.millrace.model.StoredVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Stops a job from silently overwriting files that its [Overwrite] policy protects, such as a file
/// that someone has changed since the job was accepted. Depending on the policy, a conflict either
/// fails the catalog command that publishes the job's outputs, or produces a warning. The check
/// examines the list of changes (records) that the command has produced, so it covers every way in
/// which a command adds or deletes files.
final class OverwriteCheck {
  private final Rows rows;
  private final Map<JobId, Optional<Overwrite>> policies = new HashMap<>();

  /// @param rows the tables as they were before the command
  OverwriteCheck(Rows rows) {
    this.rows = rows;
  }

  /// Returns a note about the changed files that the records overwrite, if there are any.
  ///
  /// @throws dev.millrace.base.MillraceException PRECONDITION_FAILED if an enforced policy protects
  ///   one of the files
  Optional<String> apply(Overwrite policy, List<CatalogRecord> records) {
    List<StoredVersion> conflicts = conflicts(policy, records);
    if (conflicts.isEmpty()) {
      return Optional.empty();
    }
    if (policy.enforced()) {
      throw policy.refusal(conflicts);
    }
    return Optional.of(Overwrite.note(conflicts));
  }

  /// The files that the records replace or delete although the policy protects them.
  List<StoredVersion> conflicts(Overwrite policy, List<CatalogRecord> records) {
    return records.stream()
        .flatMap(this::displaced)
        .filter(file -> policy.conflictsWith(file, this::policyOf))
        .distinct()
        .toList();
  }

  /// Returns the current file, if any, under the key that a record changes.
  private Stream<StoredVersion> displaced(CatalogRecord record) {
    return switch (record) {
      case CatalogRecord.VersionAdded(long bucketId, ObjectVersion added) ->
          current(bucketId, added);
      case CatalogRecord.VersionRemoved(long bucketId, ObjectVersion removed) ->
          current(bucketId, removed);
      default -> Stream.empty();
    };
  }

  private Stream<StoredVersion> current(long bucketId, ObjectVersion at) {
    return rows.current(bucketId, at.key().utf8()).stream()
        .map(row -> rows.version(at.bucket(), at.key(), bucketId, row.sequence()))
        .filter(StoredVersion.class::isInstance)
        .map(StoredVersion.class::cast);
  }

  private Optional<Overwrite> policyOf(JobId job) {
    return policies.computeIfAbsent(
        job, _ -> rows.job(job).flatMap(found -> found.spec().options().overwrite()));
  }
}
