package dev.millrace.files.move;

import dev.millrace.client.Files;
import dev.millrace.content.QuotaCheck;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.quota.StorageUse;
import dev.millrace.net.Catalog;
import dev.millrace.records.UncheckedVersionLookup;
import dev.millrace.records.move.Move;
import dev.millrace.records.move.MovedKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// The fallback for moving files in a cluster whose data format is older than 10. It copies their
/// current versions, updates the dependent records, and only then deletes the old names. After a
/// failure, a file may exist under both names.
final class CopyingMove {
  /// The number of concurrent changes. Concurrent changes share one catalog commit.
  private static final int CONCURRENT_CHANGES = 16;

  private final Catalog catalog;
  private final Files files;

  CopyingMove(MoveParts parts, Move move) {
    this.catalog = parts.catalog();
    this.files = parts.guard().files(move.callerWithAllPermissions());
  }

  /// Copies the files to their new names, and then deletes the old ones.
  ///
  /// @param keys keys that all move to the same bucket
  /// @param updateDependentRecords updates the records that refer to the copied files, such as
  ///   links
  void run(List<SourceKey> keys, Consumer<List<MovedKey>> updateDependentRecords) {
    List<SourceKey> live = keys.stream().filter(SourceKey::isNotDeleted).toList();
    QuotaCheck.requireWithinQuota(
        catalog,
        keys.getFirst().to().bucket(),
        () ->
            StorageUse.ofVersions(
                live.stream().mapToLong(key -> key.newest().sizeBytes()).sum(), live.size()));
    updateDependentRecords.accept(applyToEach(live, this::copy));
    // Each delete succeeds only if the version that was copied is still the current one.
    var _ =
        applyToEach(
            live,
            key ->
                files.delete(
                    key.from().bucket(), key.newest().key(), Optional.of(key.newest().version())));
  }

  private MovedKey copy(SourceKey key) {
    KeyScope to = key.to();
    ObjectInfo copy =
        files.copy(key.newest().in(key.from().bucket()), to.bucket(), new ObjectKey(to.path()));
    return new MovedKey(key.from(), to, true, Map.of(key.newest().version(), copy.id()));
  }

  /// Applies a change to each key, skipping files that another request has changed or removed in
  /// the meantime.
  private static <T> List<T> applyToEach(List<SourceKey> keys, Function<SourceKey, T> change) {
    return keys.stream()
        .gather(
            Gatherers.mapConcurrent(
                CONCURRENT_CHANGES,
                key -> UncheckedVersionLookup.unlessMissing(() -> change.apply(key))))
        .flatMap(Optional::stream)
        .toList();
  }
}
