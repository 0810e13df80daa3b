package dev.millrace.system.campaign;

import static dev.millrace.system.campaign.KeyOperation.ABSENT;

import dev.millrace.system.campaign.KeyOperation.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Judges the history of one key that has many writers. No two puts have the same content.
final class HistoryChecks {
  /// The operations that were put in order, and the value that they leave.
  private record State(BitSet ordered, String value) {}

  private HistoryChecks() {}

  /// Searches for an order that explains every answer, and in which no operation precedes one that
  /// ended before it began. The cost can double with each write whose outcome is unknown.
  ///
  /// @return what is wrong
  static Optional<String> linearizable(List<KeyOperation> history) {
    List<KeyOperation> byEnd =
        history.stream().sorted(Comparator.comparingLong(KeyOperation::endNanos)).toList();
    Set<State> seen = new HashSet<>();
    Deque<State> open = new ArrayDeque<>(List.of(new State(new BitSet(), ABSENT)));
    int furthest = 0;
    while (!open.isEmpty()) {
      State state = open.pop();
      int due = state.ordered().nextClearBit(0);
      if (due == byEnd.size() || byEnd.get(due).outcome() == Outcome.UNKNOWN) {
        return Optional.empty();
      }
      furthest = Math.max(furthest, due);
      for (State next : successors(byEnd, state, due).reversed()) {
        if (seen.add(next)) {
          open.push(next);
        }
      }
    }
    return Optional.of("not linearizable: no order explains " + byEnd.get(furthest));
  }

  private static List<State> successors(List<KeyOperation> byEnd, State state, int due) {
    List<State> successors = new ArrayList<>();
    for (int i = due; i < byEnd.size(); i = state.ordered().nextClearBit(i + 1)) {
      KeyOperation operation = byEnd.get(i);
      if (operation.startNanos() <= byEnd.get(due).endNanos()
          && operation.isPossibleAt(state.value())) {
        var ordered = (BitSet) state.ordered().clone();
        ordered.set(i);
        var next = new State(ordered, operation.effect().orElse(state.value()));
        if (operation.effect().isEmpty()) {
          return List.of(next); // It changes nothing, so taking it first excludes no order.
        }
        successors.add(next);
      }
    }
    return successors;
  }

  /// Compares a history with the versions and delete markers of a bucket that keeps them all.
  ///
  /// @param asOfNanos the writes that were acknowledged before this time must be stored
  /// @return what is wrong
  static Optional<String> durable(List<KeyOperation> history, List<String> stored, long asOfNanos) {
    List<String> unexplained = new ArrayList<>(stored);
    List<String> allowed = new ArrayList<>();
    for (KeyOperation operation : history) {
      Optional<String> value = operation.effect();
      if (operation.endNanos() >= asOfNanos) {
        value.ifPresent(allowed::add);
      } else if (value.isPresent() && !unexplained.remove(value.get())) {
        return Optional.of("lost: " + operation);
      }
    }
    allowed.forEach(unexplained::remove);
    return unexplained.stream().findFirst().map("stored twice, refused or never written: "::concat);
  }
}
