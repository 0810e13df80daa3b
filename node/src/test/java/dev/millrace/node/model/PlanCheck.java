package dev.millrace.node.model;

import static dev.millrace.node.model.StoreStep.PLAIN;

import dev.millrace.client.operation.ChangePlan.Consequence;
import dev.millrace.node.model.StoreStep.EmptyTrash;
import dev.millrace.node.model.StoreStep.PutBack;
import dev.millrace.node.model.StoreStep.Rewind;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Compares what a plan said with the difference between two states of the node.
record PlanCheck(Told told, ObservedStore before, ObservedStore after) {
  /// The differences after the step that the plan was for.
  Stream<String> ofStep(StoreStep step) {
    // A dry run does not know whether the quota has room for the copies of moved files.
    if (told.plan().isEmpty() || (step instanceof Rewind && told.metQuota())) {
      return Stream.empty();
    }
    Stream<String> own =
        switch (step) {
          case PutBack _, Rewind _ -> ofWrites();
          case EmptyTrash _ ->
              compare(this::lostVersions, Consequence.DESTROYED, Consequence.DESTROYED_BENEATH);
          default -> Stream.empty();
        };
    return Stream.concat(
        own,
        compare(
            name -> after.lockedVersions(name) > before.lockedVersions(name), Consequence.LOCKED));
  }

  /// The differences after the expiry that has followed that step.
  Stream<String> ofSweep() {
    return told.plan().isEmpty()
        ? Stream.empty()
        : Stream.concat(
            compare(this::removed, Consequence.OVERDUE),
            compare(
                name -> lostVersions(name) && !name.startsWith(PLAIN),
                Consequence.VERSIONS_OVERDUE));
  }

  private Stream<String> ofWrites() {
    Stream<String> unnamedLinks =
        after.given().entrySet().stream()
            .filter(it ->
                !before.given().getOrDefault(it.getKey(), Set.of()).containsAll(it.getValue()))
            .map(Map.Entry::getKey)
            .filter(path ->
                !told.report().contains("resumed")
                    && told.names(Consequence.GAINS).stream().noneMatch(it -> it.contains(path)))
            .map("the plan does not name the link to "::concat);
    return Stream.of(
            compare(
                name -> written(name) && before.live().containsKey(name),
                Consequence.REPLACED,
                Consequence.OVERWRITTEN),
            compare(
                name -> written(name) && !before.live().containsKey(name),
                Consequence.ADDED,
                Consequence.ADDED_BESIDE),
            compare(this::removed, Consequence.REMOVED),
            compare(this::lostVersions, Consequence.OVERWRITTEN),
            unnamedLinks)
        .flatMap(lines -> lines);
  }

  private boolean written(String name) {
    return after.live().containsKey(name)
        && !Objects.equals(after.live().get(name), before.live().get(name));
  }

  private boolean removed(String name) {
    return before.live().containsKey(name) && !after.live().containsKey(name);
  }

  private boolean lostVersions(String name) {
    return !after
        .versions()
        .getOrDefault(name, Set.of())
        .containsAll(before.versions().getOrDefault(name, Set.of()));
  }

  private Stream<String> compare(Predicate<String> happened, Consequence... consequences) {
    Set<String> names = new TreeSet<>(before.versions().keySet());
    names.addAll(after.versions().keySet());
    names.removeIf(happened.negate());
    Set<String> said = told.names(consequences);
    said.removeIf(name -> name.endsWith("/"));
    return names.equals(said)
        ? Stream.empty()
        : Stream.of(
            "%s: the plan said %s, and it happened to %s".formatted(consequences[0], said, names));
  }
}
