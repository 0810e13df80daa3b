package dev.millrace.erase;

import dev.millrace.erase.CopyGroups.Copy;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.MoveRecord;
import dev.millrace.net.Catalog;
import dev.millrace.records.UncheckedVersionLookup;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Erasing a file must destroy all its versions, including those under its other names. Some
/// renames copy only the current version, which leaves the earlier versions under the old name,
/// while later ones are stored under the new name. This class finds those versions. The catalog
/// records the renames made by `mv` and the mount. Renames by S3 clients and by release 0.3 have to
/// be inferred. Not thread-safe.
///
/// For example, `draft` has versions v1 and v2. An S3 client copies v2 to `final` and deletes
/// `draft` five seconds later. When `final` is erased, this counts as a rename, because the source
/// was deleted within a minute of the copy. So v1 belongs to the erased file too. If a copy of v1
/// is the current version of another file, however, v1 is only listed as a possible match. The
/// search stops at a delete marker, beyond which the name belonged to a different file.
///
/// For each version that it finds, this class records a `Derivation` in `results`. That says how
/// closely the version is related to the erased files: `OWN` if it certainly belongs to them, and
/// `POSSIBLE` for a possible match. `TracedVersion.lead()` returns a version's derivation.
final class RenameTrace {
  /// A copy is a rename when its source is deleted within this time.
  private static final long RENAME_MILLIS = 60_000;

  private final Catalog catalog;
  private final MasterKeys keys;
  private final UncheckedVersionLookup versions;

  /// Tells which names the erasure covers, and lists the recorded renames (*moves*).
  private final ErasureScope scope;

  /// The related versions found so far. It also knows the *spared* versions, which the erasure must
  /// leave alone.
  private final TraceResults results;

  /// The versions that the files being erased had under other names.
  private final Set<VersionId> renamed = new HashSet<>();

  /// The earlier versions found under former names, which [#confirmEarlier] may upgrade to `OWN`.
  private final Set<VersionId> earlier = new HashSet<>();

  /// The earlier versions that [#confirmEarlier] has already accepted or rejected.
  private final Set<VersionId> decided = new HashSet<>();

  RenameTrace(Catalog catalog, MasterKeys keys, ErasureScope scope, TraceResults results) {
    this.catalog = catalog;
    this.keys = keys;
    this.versions = new UncheckedVersionLookup(catalog);
    this.scope = scope;
    this.results = results;
  }

  /// Guesses whether a copy was a rename, from the times of the source version, the copy and the
  /// source's delete marker.
  static boolean isRename(long sourceMillis, long copyMillis, long markerMillis) {
    return sourceMillis <= copyMillis
        && copyMillis <= markerMillis
        && markerMillis - copyMillis <= RENAME_MILLIS;
  }

  /// Follows the renames that the catalog recorded, and then infers further ones among the found
  /// versions that share their stored data. The inference repeats until it finds nothing new,
  /// because a file may have been renamed several times.
  void run() {
    // The versions in a group share their stored data, and so are copies of each other.
    Collection<List<TracedVersion>> groups =
        results.existing().stream().collect(Collectors.groupingBy(TracedVersion::storage)).values();
    confirmEarlier();
    Map<VersionId, TracedVersion> existing =
        results.existing().stream().collect(Collectors.toMap(TracedVersion::id, it -> it));
    // Only moves that copied the current version are followed. A `whole` move took the entire
    // history along, and left nothing under the old name.
    scope.moves().stream()
        .filter(move -> !move.whole())
        .forEach(it -> followRecordedRename(it, existing));
    int before;
    do {
      before = renamed.size();
      groups.stream()
          .filter(
              copies -> copies.size() > 1 && copies.stream().anyMatch(this::belongsToErasedFile))
          .forEach(copies -> copies.forEach(source -> inferRename(source, copies)));
    } while (renamed.size() > before);
    confirmEarlier();
  }

  /// Follows a rename that the catalog recorded, from the copy under the new name back to its
  /// source version under the old name.
  ///
  /// If the copy has a derivation, the source gets the same one. If the copy no longer exists, the
  /// source is only a possible match, because it may have become another file. `confirmEarlier`
  /// decides that later.
  private void followRecordedRename(MoveRecord move, Map<VersionId, TracedVersion> existing) {
    VersionId copy = move.copy().orElseThrow();
    VersionId source = move.versions().getFirst();
    String reason = "under the former name of " + move.to();
    Optional<Derivation> derivation = results.derivation(copy);
    if (derivation.isPresent()) {
      results.recordDerivation(source, derivation.get().withReason("a version " + reason));
    } else if (!results.isSpared(copy) && results.derivation(source).isEmpty()) {
      // A copy that is neither traced nor spared no longer exists.
      results.recordDerivation(
          source, new Derivation(DerivationDistance.POSSIBLE, "a version " + reason));
      // If the copy was a version of an erased file, `confirmEarlier` may upgrade the source.
      if (scope
          .distanceOfEarlierVersion(copy, move.to(), move.timeMillis())
          .equals(Optional.of(DerivationDistance.OWN))) {
        earlier.add(source);
      }
    }
    // If the source still exists under a name that the erasure doesn't cover, add the versions that
    // precede it under that name.
    TracedVersion version = existing.get(source);
    if (version != null && !scope.coversAt(version.name(), version.createdMillis())) {
      followBack(version, version.lead(), move.to());
    }
  }

  /// Adds the versions that precede the source of a rename, as possible matches. If the renamed
  /// file is certain to be one of the erased files (`OWN`), they also become candidates for
  /// `confirmEarlier`.
  ///
  /// @param nextName the name to which the source was renamed
  private void followBack(TracedVersion source, Derivation derivation, KeyScope nextName) {
    List<VersionId> ids =
        addPossibleMatches(
            entriesAfter(versions.history(source.bucket(), source.key()), source),
            "an earlier version, under the former name of " + nextName);
    if (derivation.group() == DerivationDistance.OWN) {
      renamed.add(source.id());
      earlier.addAll(ids);
      // An earlier version with the same data differs only in its attributes.
      ids.stream()
          .flatMap(id -> results.version(id).stream())
          .filter(it -> it.storage().equals(source.storage()))
          .forEach(it ->
              results.recordDerivation(
                  it.id(),
                  derivation.withReason("a version under the former name of " + nextName)));
    }
  }

  /// Upgrades earlier versions from possible matches to versions of the erased file, where that is
  /// safe. Several files can use one name in turn. If a copy of an earlier version is the current
  /// version of some other file, the earlier version belonged to that file, and remains only a
  /// possible match.
  private void confirmEarlier() {
    List<TracedVersion> undecided =
        results.existing().stream()
            .filter(it -> earlier.contains(it.id()) && !decided.contains(it.id()))
            .toList();
    if (undecided.isEmpty()) {
      return;
    }
    var groups =
        new CopyGroups(
            catalog,
            keys,
            undecided.stream().map(TracedVersion::content).collect(Collectors.toSet()));
    for (TracedVersion version : undecided) {
      decided.add(version.id());
      // A copy that is current and not spared blocks the upgrade.
      if (groups.of(version.id()).stream()
          .noneMatch(copy -> !results.isSpared(copy.id()) && isCurrent(copy))) {
        results.recordDerivation(
            version.id(), new Derivation(DerivationDistance.OWN, version.lead().reason()));
        renamed.add(version.id());
      }
    }
  }

  private boolean isCurrent(Copy copy) {
    return versions
        .currentVersions(copy.name())
        .limit(1)
        .anyMatch(it -> it.version().equals(copy.id()));
  }

  private boolean belongsToErasedFile(TracedVersion version) {
    return renamed.contains(version.id())
        || scope.coversAt(version.name(), version.createdMillis());
  }

  /// Infers a rename that the catalog didn't record. `source` was renamed if the next entry in its
  /// history is a delete marker, and one of `copies` was stored under another name just before that
  /// marker. If only the copy belongs to an erased file, the earlier versions under the old name
  /// are added. If only the source does, the later versions under the new name are added.
  private void inferRename(TracedVersion source, List<TracedVersion> copies) {
    Optional<Long> marker = deletedMillis(catalog, source);
    if (marker.isEmpty()) {
      return;
    }
    for (TracedVersion copy : copies) {
      if (copy.name().equals(source.name())
          || !isRename(source.createdMillis(), copy.createdMillis(), marker.get())) {
        continue;
      }
      if (belongsToErasedFile(copy) && !belongsToErasedFile(source)) {
        if (isUnambiguous(source, marker.get(), copies)) {
          results.recordDerivation(source.id(), copy.derivationTo("a former name of "));
        }
        followBack(source, results.derivation(source.id()).orElse(source.lead()), copy.name());
      } else if (belongsToErasedFile(source) && !belongsToErasedFile(copy)) {
        renamed.add(copy.id());
        var _ =
            addPossibleMatches(
                entriesAfter(versions.history(copy.bucket(), copy.key()).reversed(), copy),
                "a later version, under the next name of " + source.name());
      }
    }
  }

  /// Whether `source` can only have been renamed to an erased file. It isn't if another copy was
  /// made just as shortly before its deletion, or if no chain of renames leads from the original to
  /// `source`: then `source` may be somebody else's copy that was simply deleted.
  private boolean isUnambiguous(
      TracedVersion source, long markerMillis, List<TracedVersion> copies) {
    return isOriginalOrItsNewName(source, copies)
        && copies.stream()
            .filter(other -> !other.name().equals(source.name()) && !belongsToErasedFile(other))
            .noneMatch(
                other -> isRename(source.createdMillis(), other.createdMillis(), markerMillis));
  }

  private boolean isOriginalOrItsNewName(TracedVersion version, List<TracedVersion> copies) {
    List<TracedVersion> chain = new ArrayList<>();
    Map<VersionId, Optional<Long>> deleted = new HashMap<>();
    for (TracedVersion copy :
        copies.stream().sorted(Comparator.comparingLong(TracedVersion::createdMillis)).toList()) {
      // A change of attributes creates a copy under the same name.
      if (results.isOriginal(copy)
          || chain.stream()
              .anyMatch(link ->
                  link.name().equals(copy.name())
                      || deleted
                          .computeIfAbsent(link.id(), _ -> deletedMillis(catalog, link))
                          .filter(millis ->
                              isRename(link.createdMillis(), copy.createdMillis(), millis))
                          .isPresent())) {
        chain.add(copy);
      }
    }
    return chain.contains(version);
  }

  /// The time of the delete marker that directly follows a version, if there is one.
  static Optional<Long> deletedMillis(Catalog catalog, TracedVersion version) {
    List<Listed> history =
        new UncheckedVersionLookup(catalog).history(version.bucket(), version.key());
    return entriesAfter(history.reversed(), version)
        .findFirst()
        .filter(Listed::deleteMarker)
        .map(Listed::storedMillis);
  }

  /// Returns the entries that follow `version` in the list. A history is listed newest first, so
  /// these are the older entries, or the newer ones if the caller has reversed the list.
  private static Stream<Listed> entriesAfter(List<Listed> history, TracedVersion version) {
    return history.stream().dropWhile(it -> !it.version().equals(version.id())).skip(1);
  }

  /// Adds versions as possible matches up to the next delete marker, beyond which the name belonged
  /// to another file.
  private List<VersionId> addPossibleMatches(Stream<Listed> history, String reason) {
    List<VersionId> ids = history.takeWhile(it -> !it.deleteMarker()).map(Listed::version).toList();
    ids.forEach(
        id -> results.recordDerivation(id, new Derivation(DerivationDistance.POSSIBLE, reason)));
    return ids;
  }
}
