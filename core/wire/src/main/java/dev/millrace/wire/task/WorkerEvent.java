package dev.millrace.wire.task;

import dev.millrace.model.NodeId;
import dev.millrace.model.task.HeldAttempt;
import dev.millrace.model.task.TaskReport;
import dev.millrace.model.task.WorkerOffer;

/// What a host tells the balancer about one of its workers.
public sealed interface WorkerEvent {
  NodeId worker();

  /// An attempt that a previous balancer ordered. All such events precede the worker's first offer.
  record Held(NodeId worker, HeldAttempt held) implements WorkerEvent {}

  record Offered(WorkerOffer offer) implements WorkerEvent {
    @Override
    public NodeId worker() {
      return offer.node();
    }
  }

  record Reported(NodeId worker, TaskReport report) implements WorkerEvent {}

  /// The worker has left, and its attempts with it.
  record Gone(NodeId worker) implements WorkerEvent {}
}
