package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// How a job's tasks are distributed over the nodes of a cluster.
///
/// @param nodes the nodes that have attempted one of its tasks, ordered by id
/// @param slots the number of task slots available to the job, or 0 once it has ended
/// @param waiting one sentence that says why the job is waiting
/// @param restriction one sentence that says which workers can run the job, unless all of them can
public record JobSpread(
    List<NodeWork> nodes, int slots, Optional<String> waiting, Optional<String> restriction) {
  /// The prefix of the waiting reason for a job that is waiting for memory or cores.
  public static final String NO_ROOM = "other commands leave no room for ";

  public JobSpread {
    nodes = List.copyOf(nodes);
  }

  public JobSpread withRestriction(Optional<String> sentence) {
    return new JobSpread(nodes, slots, waiting, sentence);
  }

  /// Returns the distribution of a job that isn't running: the past work of `nodes`, with no
  /// running tasks and no slots.
  public static JobSpread stopped(List<NodeWork> nodes) {
    return new JobSpread(
        nodes.stream().map(NodeWork::stopped).toList(), 0, Optional.empty(), Optional.empty());
  }

  /// Returns the number of nodes that are running one of the job's tasks now.
  public long busyNodes() {
    return nodes.stream().filter(node -> node.running() > 0).count();
  }

  /// The fraction of the finished input, from 0 to 1, that was processed on a node that stores it.
  public Optional<Double> locality() {
    return nodes.stream().reduce(NodeWork::plus).flatMap(NodeWork::locality);
  }
}
