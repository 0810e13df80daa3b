package dev.millrace.service.rules;

import dev.millrace.base.Text;
import dev.millrace.model.JobId;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.ObjectKey;
import java.util.List;
import java.util.Optional;

/// What a rule knows about one input.
///
/// ```
/// an arrival ──► QUEUED ──► RUNNING ──► DONE or FAILED
///                  │  ▲        └──► OUTDATED, by an arrival; QUEUED when its job has ended
///                  ▼  │ a missing file arrives
///               INCOMPLETE
/// ```
///
/// @param companions the other files of its set, also those that are missing
/// @param output the path of its output below the rule's folder; empty until that is known
/// @param reason why it is INCOMPLETE or FAILED
/// @param setbacks how many of its jobs have failed without naming an input as the cause
record TrackedFile(
    ObjectKey key,
    State state,
    List<ObjectKey> companions,
    String output,
    Optional<JobId> job,
    String reason,
    int setbacks) {
  private static final int REASON_CHARACTERS = 1000;

  enum State {
    QUEUED,
    INCOMPLETE,
    RUNNING,
    OUTDATED,
    DONE,
    FAILED
  }

  static TrackedFile of(ObjectKey key) {
    return new TrackedFile(key, State.QUEUED, List.of(), "", Optional.empty(), "", 0);
  }

  boolean inJob() {
    return state == State.RUNNING || state == State.OUTDATED;
  }

  /// The file after it, or one of its companions, has changed.
  TrackedFile changed() {
    return inJob() ? to(State.OUTDATED, "") : queued(0);
  }

  TrackedFile queued(int newSetbacks) {
    return new TrackedFile(
        key, State.QUEUED, companions, output, Optional.empty(), "", newSetbacks);
  }

  TrackedFile planned(List<ObjectKey> newCompanions, String newOutput) {
    return new TrackedFile(key, state, newCompanions, newOutput, job, reason, setbacks);
  }

  TrackedFile waitingFor(ObjectKey missing) {
    return to(State.INCOMPLETE, "it waits for " + KeyPaths.name(missing.value()));
  }

  TrackedFile running(JobId id) {
    return new TrackedFile(key, State.RUNNING, companions, output, Optional.of(id), "", setbacks);
  }

  TrackedFile done() {
    return to(State.DONE, "");
  }

  TrackedFile failed(String why) {
    return to(State.FAILED, Text.printable(why, REASON_CHARACTERS));
  }

  private TrackedFile to(State next, String why) {
    return new TrackedFile(key, next, companions, output, job, why, setbacks);
  }
}
