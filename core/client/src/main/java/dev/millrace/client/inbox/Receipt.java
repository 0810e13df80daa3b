package dev.millrace.client.inbox;

import java.util.Optional;

/// A runner's note that it has taken the request of one marker. It is stored as JSON, so its names
/// must never change. It holds no file names, because it outlives an erasure of the input.
///
/// ```
/// (none) ──► CLAIMED ──► STARTED ──► SUCCEEDED
///    │        ▲   ▲         │  └───► FAILED or CANCELLED
///    ▼        │   └─────────┘ interrupted  │
/// SKIPPED     └────────────────────────────┘ resumed
/// ```
///
/// @param runner identifies the runner that is responsible for the request
/// @param run the ID of the latest run
/// @param crashes how often the run was killed since a person last asked for it
public record Receipt(int format, State state, String runner, Optional<String> run, int crashes) {
  static final int FORMAT = 1;

  public enum State {
    /// A runner is about to start a run, and no engine is working on the request.
    CLAIMED,
    /// The run has a record, and its engine may be working.
    STARTED,
    SUCCEEDED,
    FAILED,
    CANCELLED,
    SKIPPED
  }

  /// Creates a receipt for a request that has had no crash yet.
  public static Receipt of(State state, String runner, Optional<String> run) {
    return new Receipt(FORMAT, state, runner, run, /* crashes= */ 0);
  }

  public Receipt with(State next) {
    return new Receipt(format, next, runner, run, crashes);
  }

  public Receipt startedAs(String id) {
    return new Receipt(format, State.STARTED, runner, Optional.of(id), crashes);
  }

  public Receipt afterCrash() {
    return new Receipt(format, State.CLAIMED, runner, run, crashes + 1);
  }
}
