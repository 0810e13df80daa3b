package dev.millrace.balancer;

import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.TaskOrder;
import java.util.List;

/// What a worker is to be told. [dev.millrace.net.Worker] says what each one means.
sealed interface Directive {
  NodeId worker();

  record Start(NodeId worker, TaskOrder order) implements Directive {}

  record Cancel(NodeId worker, AttemptId attempt) implements Directive {}

  record Discard(NodeId worker, AttemptId attempt) implements Directive {}

  record Release(NodeId worker, List<AttemptId> attempts) implements Directive {}

  record Forget(NodeId worker, JobId job) implements Directive {}
}
