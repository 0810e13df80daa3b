package dev.millrace.wire.task;

import dev.millrace.base.Check;
import dev.millrace.model.task.JobProgram;
import dev.millrace.model.task.WorkerDirective;
import java.util.List;
import java.util.Optional;

/// A request from the primary balancer (job scheduler) to a host, which is a node with workers. It
/// is either a batch of directives, such as starting or cancelling a task, or a poll for the host's
/// events.
///
/// @param epoch the balancer's epoch, which increases each time another balancer becomes the
///   primary
/// @param session identifies a series of exchanges with the host, within which its events are
///   numbered. It increases within an epoch each time the balancer gives up on the host
/// @param process the random number with which the host has identified its process in this session
///   (see [WorkerStatus]), or 0 before its first response
/// @param heard how many of the session's events the balancer has received
/// @param batch the batch number, which ensures that a resent batch is executed only once; 0 for a
///   poll
/// @param waitMillis how long the host may wait for events before responding
/// @param directives in order. All task orders among them belong to one job
public record WorkerRequest(
    long epoch,
    long session,
    long process,
    long heard,
    long batch,
    int waitMillis,
    List<WorkerDirective> directives) {
  /// The maximum wait, so that a host reports the progress of its attempts at least twice a second.
  public static final int POLL_MILLIS = 500;

  public WorkerRequest {
    directives = List.copyOf(directives);
    Check.that(
        epoch >= 0 && session >= 0 && heard >= 0, "session %d.%d, event %d", epoch, session, heard);
    Check.that(batch > 0 || (batch == 0 && directives.isEmpty()), "batch %d", batch);
    Check.that(waitMillis >= 0 && waitMillis <= POLL_MILLIS, "a wait of %d ms", waitMillis);
  }

  public boolean isPoll() {
    return batch == 0;
  }

  /// Returns the job that this request's task orders belong to, or empty if it has none.
  public Optional<JobProgram> job() {
    for (WorkerDirective directive : directives) {
      if (directive instanceof WorkerDirective.Start start) {
        return Optional.of(start.order().job());
      }
    }
    return Optional.empty();
  }

  public WorkerRequest withoutWait() {
    return new WorkerRequest(epoch, session, process, heard, batch, 0, directives);
  }

  public WorkerRequest with(List<WorkerDirective> others) {
    return new WorkerRequest(epoch, session, process, heard, batch, waitMillis, others);
  }
}
