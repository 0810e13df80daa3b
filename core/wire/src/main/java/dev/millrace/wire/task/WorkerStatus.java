package dev.millrace.wire.task;

import dev.millrace.base.Check;
import dev.millrace.model.task.TaskStatus;
import java.util.List;

/// The response of a host (a node with workers) to the job scheduler's [WorkerRequest].
///
/// @param process a non-zero random number that changes when the host restarts
/// @param taken acknowledges all of the scheduler's batches of directives (such as starting a task)
///   up to this batch number
/// @param skipped how many events the host reported in this session before those in `events`. For
///   example, if it is 5, the list starts with the sixth event
/// @param events in order. Each is resent until a request acknowledges it
/// @param more whether there are more events that did not fit
/// @param progress the progress of the attempts that are still running after these events; empty if
///   `more` is true
public record WorkerStatus(
    long process,
    long taken,
    long skipped,
    List<WorkerEvent> events,
    boolean more,
    List<TaskStatus> progress) {
  public WorkerStatus {
    Check.that(process != 0 && skipped >= 0, "process %d, event %d", process, skipped);
    events = List.copyOf(events);
    progress = List.copyOf(progress);
  }
}
