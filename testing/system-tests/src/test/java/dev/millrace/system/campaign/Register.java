package dev.millrace.system.campaign;

import static dev.millrace.system.campaign.KeyOperation.ABSENT;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.system.campaign.KeyOperation.Outcome;
import java.util.ArrayList;
import java.util.List;

/// A key that all clients write and read, with its history. The history has the writes that are
/// under way, so it can be judged at any time. Thread-safe.
final class Register {
  // These two limits bound the cost of the search for an order.
  private static final int MOST_OPERATIONS = 200;
  private static final int MOST_UNKNOWN = 6;

  /// A value with the ETag that a condition needs.
  record Tagged(String value, String etag) {
    static final Tagged NONE = new Tagged(ABSENT, "");
  }

  private final String path;
  private volatile Tagged lastSeen = Tagged.NONE;

  @GuardedBy("this")
  private final List<KeyOperation> history = new ArrayList<>();

  /// @param path `BUCKET/KEY`
  Register(String path) {
    this.path = path;
  }

  String path() {
    return path;
  }

  Tagged lastSeen() {
    return lastSeen;
  }

  void saw(Tagged value) {
    lastSeen = value;
  }

  synchronized void add(KeyOperation operation) {
    history.add(operation);
  }

  synchronized void answer(KeyOperation write, Outcome outcome, long nowNanos) {
    history.set(history.indexOf(write), write.answered(outcome, nowNanos));
  }

  /// Forgets a write that can't have taken effect.
  synchronized void remove(KeyOperation write) {
    history.remove(write);
  }

  synchronized boolean isFull() {
    return history.size() >= MOST_OPERATIONS
        || history.stream().filter(it -> it.outcome() == Outcome.UNKNOWN).count() >= MOST_UNKNOWN;
  }

  synchronized List<KeyOperation> history() {
    return List.copyOf(history);
  }
}
