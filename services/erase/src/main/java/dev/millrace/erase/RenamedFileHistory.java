package dev.millrace.erase;

import dev.millrace.base.Id128;
import dev.millrace.content.erased.ErasureHashes;
import dev.millrace.model.ContentTag;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.VersionId;
import dev.millrace.records.UncheckedVersionLookup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds deleted versions in an erasure's target that are really the history of a live file
/// elsewhere. `mv`, S3 clients and release 0.3 rename a file by copying and deleting it, which
/// leaves its old versions under a name that another file can then take. Not thread-safe.
final class RenamedFileHistory {
  /// A delete marker and the versions between it and the previous marker, newest first.
  private record Deletion(long millis, List<Listed> versions) {}

  private record Copy(KeyScope name, VersionId id, long millis) {}

  private final EraseOrder order;
  private final UncheckedVersionLookup versions;

  /// Identifies each version's stored data, which a version shares with its copies.
  private final Map<VersionId, Id128> storages = new HashMap<>();

  private final Map<Id128, List<Copy>> copiesByStorage = new HashMap<>();
  private final Map<VersionId, Derivation> derivations = new HashMap<>();
  private final Map<VersionId, KeyScope> liveNames = new HashMap<>();

  /// Scans all versions once, if the target contains a deleted version.
  ///
  /// @param earlierFindings the results of earlier searches. A version that they reported only as a
  ///   possible match is never destroyed later, even if its live file is deleted during the erasure
  RenamedFileHistory(
      EraseParts parts, EraseOrder order, Map<VersionId, Derivation> earlierFindings) {
    this.order = order;
    this.versions = new UncheckedVersionLookup(parts.catalog());
    List<Deletion> deletions = deletions();
    if (deletions.isEmpty()) {
      return;
    }
    Set<ContentTag> contents =
        deletions.stream()
            .map(it -> ContentTag.of(it.versions.getFirst()))
            .collect(Collectors.toSet());
    VersionScan.all(parts.catalog())
        .filter(version -> contents.contains(ContentTag.of(version)))
        .forEach(version -> {
          Id128 storage = ErasureHashes.storage(version, parts.keys());
          var name = KeyScope.of(version.bucket(), version.key());
          storages.put(version.id(), storage);
          copiesByStorage
              .computeIfAbsent(storage, _ -> new ArrayList<>())
              .add(new Copy(name, version.id(), version.storedMillis()));
        });
    for (Deletion deletion : deletions) {
      Optional<KeyScope> live = liveName(deletion);
      for (Listed version : deletion.versions) {
        live.ifPresent(name -> liveNames.put(version.version(), name));
        live.map(name ->
                new Derivation(
                    DerivationDistance.POSSIBLE, "a version of a file that was renamed to " + name))
            .or(() -> Optional.ofNullable(earlierFindings.get(version.version())))
            .filter(derivation -> derivation.group() == DerivationDistance.POSSIBLE)
            .ifPresent(derivation -> derivations.put(version.version(), derivation));
      }
    }
  }

  /// Returns the deletions newest first, so that a chain of renames is followed from its end.
  private List<Deletion> deletions() {
    List<Deletion> deletions = new ArrayList<>();
    int count = 0;
    boolean deleted = false;
    // Stop at `MAX_VERSIONS`, because the erasure's search fails above that limit anyway.
    for (var all = versions.list(order.target(), true, Optional.empty()).iterator();
        all.hasNext() && count <= Eraser.MAX_VERSIONS; ) {
      Listed entry = all.next();
      deleted = entry.deleteMarker() || (deleted && !entry.current());
      if (order.excepts(KeyScope.of(order.target().bucket(), entry.key()))) {
        continue;
      }
      if (entry.deleteMarker()) {
        deletions.add(new Deletion(entry.storedMillis(), new ArrayList<>()));
      } else if (deleted) {
        deletions.getLast().versions.add(entry);
        count++;
      }
    }
    deletions.removeIf(it -> it.versions.isEmpty());
    deletions.sort(Comparator.comparingLong(Deletion::millis).reversed());
    return deletions;
  }

  /// Returns the present name of a file whose deletion was a rename.
  private Optional<KeyScope> liveName(Deletion deletion) {
    Listed source = deletion.versions.getFirst();
    KeyScope name = KeyScope.of(order.target().bucket(), source.key());
    List<Copy> copies =
        Optional.ofNullable(storages.get(source.version()))
            .map(copiesByStorage::get)
            .orElse(List.of());
    return copies.stream()
        .filter(copy -> !copy.name.equals(name))
        .filter(copy -> RenameTrace.isRename(source.storedMillis(), copy.millis, deletion.millis))
        .map(copy ->
            isOutside(copy) ? liveName(copies) : Optional.ofNullable(liveNames.get(copy.id)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /// Returns the name of a live copy outside the target, preferring an excluded name.
  private Optional<KeyScope> liveName(List<Copy> copies) {
    return copies.stream()
        .filter(this::isOutside)
        .sorted(Comparator.comparing(copy -> !order.excepts(copy.name)))
        .filter(this::isLive)
        .map(Copy::name)
        .findFirst();
  }

  private boolean isOutside(Copy copy) {
    return !copy.name.bucket().system() && !order.covers(copy.name);
  }

  /// Whether the copy is a version of a file that has not been deleted since.
  private boolean isLive(Copy copy) {
    return versions
        .list(copy.name, true, Optional.empty())
        .takeWhile(entry -> !entry.deleteMarker())
        .anyMatch(entry -> entry.version().equals(copy.id));
  }

  /// If a version belongs to a file that was renamed away, returns its classification as a possible
  /// match, with the reason.
  Optional<Derivation> derivation(VersionId id) {
    return Optional.ofNullable(derivations.get(id));
  }

  /// Returns whether the live file that this version belongs to is excluded from the erasure.
  boolean isExcepted(VersionId id) {
    return Optional.ofNullable(liveNames.get(id)).filter(order::excepts).isPresent();
  }
}
