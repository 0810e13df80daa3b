package dev.millrace.node.model;

import static dev.millrace.node.model.FileModel.covers;
import static dev.millrace.node.model.StoreStep.PLAIN;

import dev.millrace.client.operation.ChangePlan.Consequence;
import dev.millrace.client.operation.SnapshotFileOperations.OnDifference;
import dev.millrace.node.model.FileModel.Entry;
import dev.millrace.node.model.FileModel.Version;
import dev.millrace.node.model.StoreStep.Attack;
import dev.millrace.node.model.StoreStep.PutBack;
import dev.millrace.node.model.StoreStep.Rewind;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What must hold after files were put back or restored. A command may name what it can't do, so
/// this does not predict one state. It checks the state that the node has reached.
final class RecoveryModel {
  private final FileModel files;

  /// The newest entry of each name at the last backup.
  private final Map<String, Entry> saved = new TreeMap<>();

  /// The attacker's versions since then, each with the last entry of someone else under it.
  private final Map<Entry, Optional<Entry>> attacks = new HashMap<>();

  private final Set<Integer> erased = new HashSet<>();
  private boolean anyErasure;

  RecoveryModel(FileModel files) {
    this.files = files;
  }

  void backUp() {
    saved.clear();
    attacks.clear();
    anyErasure = false;
    files.names("").forEach(name -> saved.put(name, files.history(name).getLast()));
  }

  void attack(Attack attack) {
    Optional<Entry> under = newest(attack.file());
    if (files.put(attack.file(), attack.content())) {
      attacks.put(
          newest(attack.file()).orElseThrow(),
          under.flatMap(it -> attacks.getOrDefault(it, under)));
    }
  }

  void erase(Set<Integer> contents) {
    anyErasure = true;
    erased.addAll(contents);
  }

  boolean hasSaved(String folder) {
    return saved.entrySet().stream()
        .anyMatch(it -> covers(folder, it.getKey()) && it.getValue() instanceof Version);
  }

  boolean accepts(Rewind rewind) {
    return !saved.isEmpty()
        && !rewind.folder().startsWith(PLAIN)
        && !(rewind.byAttacker() && attacks.isEmpty());
  }

  /// The names that are wrong after a step. Call it before the model has taken that step.
  Stream<String> breaches(StoreStep step, Told told, Map<String, Integer> after) {
    return Stream.of(saved.keySet(), files.names(""), after.keySet())
        .flatMap(Collection::stream)
        .distinct()
        .filter(name ->
            !switch (step) {
              case PutBack it -> isRight(it, name, told, after);
              case Rewind it -> isRight(it, name, told, Optional.ofNullable(after.get(name)));
              default -> true;
            })
        .map(name ->
            "%s was %s at the backup, and has become %s"
                .formatted(name, saved.get(name), after.get(name)));
  }

  private boolean isRight(PutBack step, String name, Told told, Map<String, Integer> all) {
    Optional<Integer> before = content(newest(name));
    Optional<Integer> after = Optional.ofNullable(all.get(name));
    if (before.isEmpty() && told.names(Consequence.ADDED_BESIDE).contains(name)) {
      return step.differing() == OnDifference.RENAME && after.filter(erased::contains).isEmpty();
    }
    if (!covers(step.folder(), name)
        || !(saved.get(name) instanceof Version version)
        || erased.contains(version.content())
        || before.equals(Optional.of(version.content()))) {
      return after.equals(before);
    }
    if (anyErasure && isOnlyInBackup(version.content()) && after.equals(before)) {
      return true; // An erasure of a name also covers its versions that only a backup has.
    }
    boolean moved =
        files.names("").stream()
            .anyMatch(it -> !it.equals(name) && files.history(it).getLast().equals(version));
    if (told.names(Consequence.MOVED_SKIPPED).contains(name)) {
      return after.equals(before);
    }
    if (moved && !told.names(Consequence.MOVED_COPIED).contains(name)) {
      return false;
    }
    return (before.isEmpty() || step.differing() == OnDifference.REPLACE)
        ? after.equals(Optional.of(version.content()))
        : (after.equals(before)
            && told.names(Consequence.KEPT).contains(name)
            && (step.differing() == OnDifference.SKIP || all.containsValue(version.content())));
  }

  /// Whether any of the backup's files with this content has since been destroyed in the store.
  private boolean isOnlyInBackup(int content) {
    return saved.values().stream()
        .anyMatch(it ->
            it instanceof Version version
                && version.content() == content
                && files.nameOf(it).isEmpty());
  }

  /// The entry that a rewind should bring back under a name.
  Optional<Entry> wanted(Rewind step, String name) {
    return step.byAttacker()
        ? newest(name).flatMap(it -> attacks.getOrDefault(it, Optional.empty()))
        : Optional.ofNullable(saved.get(name));
  }

  private boolean isRight(Rewind step, String name, Told told, Optional<Integer> after) {
    Optional<Entry> newest = newest(name);
    boolean unchanged = after.equals(content(newest));
    if (!covers(step.folder(), name)
        || (step.byAttacker() && newest.filter(attacks::containsKey).isEmpty())) {
      return unchanged;
    }
    Optional<Entry> wanted = wanted(step, name);
    if (wanted.isPresent() && files.nameOf(wanted.get()).isEmpty()) {
      // A delete marker leaves no trace, and a version leaves one only at its successor.
      return content(wanted).isEmpty()
          || !files.hasSuccessor(wanted.get(), name)
          || (unchanged && told.refuses(name));
    }
    return after.equals(content(wanted))
        || (told.refuses(name)
            && (content(wanted).isEmpty() || step.byAttacker() || told.metQuota()));
  }

  private Optional<Entry> newest(String name) {
    return files.history(name).reversed().stream().findFirst();
  }

  private static Optional<Integer> content(Optional<Entry> entry) {
    return entry.flatMap(
        it -> it instanceof Version version ? Optional.of(version.content()) : Optional.empty());
  }
}
