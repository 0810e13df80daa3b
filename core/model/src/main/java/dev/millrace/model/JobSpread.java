package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// How a job is spread over a cluster.
///
/// @param nodes those that have had an attempt, by id
/// @param slots that the job can count on; 0 when it has ended
/// @param waiting one sentence that says why the job waits
/// @param restriction one sentence that names the workers that can run it, unless all can
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record JobSpread(
    List<NodeWork> nodes, int slots, Optional<String> waiting, Optional<String> restriction) {
  /// Begins the reason of a job that waits for memory or cores.
  public static final String NO_ROOM = "other commands leave no room for ";

  public JobSpread {
    nodes = List.copyOf(nodes);
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public JobSpread(List<NodeWork> nodes, int slots, Optional<String> waiting) {
    this(nodes, slots, waiting, Optional.empty());
  }

  public JobSpread withRestriction(Optional<String> sentence) {
    return new JobSpread(nodes, slots, waiting, sentence);
  }

  /// The spread of a job that does not run.
  public static JobSpread stopped(List<NodeWork> nodes) {
    return new JobSpread(
        nodes.stream().map(NodeWork::stopped).toList(), 0, Optional.empty(), Optional.empty());
  }

  /// How many nodes run an attempt now.
  public long busyNodes() {
    return nodes.stream().filter(node -> node.running() > 0).count();
  }

  /// The part of the finished input that was processed on a node that holds it, from 0 to 1.
  public Optional<Double> locality() {
    return nodes.stream().reduce(NodeWork::plus).flatMap(NodeWork::locality);
  }
}
