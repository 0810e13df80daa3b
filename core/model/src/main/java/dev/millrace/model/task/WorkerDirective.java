package dev.millrace.model.task;

import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import java.util.List;

/// An instruction from the balancer to one worker. There is one type for each state-changing method
/// of the worker's interface.
public sealed interface WorkerDirective {
  NodeId worker();

  record Start(NodeId worker, TaskOrder order) implements WorkerDirective {}

  record Cancel(NodeId worker, AttemptId attempt) implements WorkerDirective {}

  record Release(NodeId worker, List<AttemptId> attempts) implements WorkerDirective {
    public Release {
      attempts = List.copyOf(attempts);
    }
  }

  record Discard(NodeId worker, AttemptId attempt) implements WorkerDirective {}

  record EndJob(NodeId worker, JobId job) implements WorkerDirective {}
}
