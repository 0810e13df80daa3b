package dev.millrace.model.task;

import dev.millrace.model.NodeWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/// Some of a job's task attempts, with totals for all of them. This is used both as a page of the
/// job's history and as an update to it.
///
/// @param attempts ordered by [TaskAttempt#index]
/// @param nodes the totals for each node, which include attempts that are not kept individually
/// @param usage the total for all attempts that have ended, including failed ones
public record JobHistory(List<TaskAttempt> attempts, List<NodeWork> nodes, ResourceUsage usage) {
  public static final JobHistory NONE = new JobHistory(List.of(), List.of());

  /// The number of attempts on a page. Only the last page has fewer.
  public static final int PAGE_ATTEMPTS = 500;

  public JobHistory {
    attempts = List.copyOf(attempts);
    nodes = List.copyOf(nodes);
  }

  /// Creates a history without measurements.
  public JobHistory(List<TaskAttempt> attempts, List<NodeWork> nodes) {
    this(attempts, nodes, ResourceUsage.NONE);
  }

  /// Reads all pages.
  ///
  /// @param pages gives the page that begins at an index
  public static JobHistory whole(IntFunction<JobHistory> pages) {
    JobHistory page = pages.apply(0);
    List<TaskAttempt> all = new ArrayList<>(page.attempts);
    while (page.next().isPresent()) {
      page = pages.apply(page.next().orElseThrow());
      all.addAll(page.attempts);
    }
    return new JobHistory(all, page.nodes, page.usage);
  }

  /// The page that begins at an index.
  public JobHistory page(int from) {
    return new JobHistory(
        attempts.stream().filter(one -> one.index() >= from).limit(PAGE_ATTEMPTS).toList(),
        nodes,
        usage);
  }

  /// The index at which the page after this one begins.
  public Optional<Integer> next() {
    return attempts.size() < PAGE_ATTEMPTS
        ? Optional.empty()
        : Optional.of(attempts.getLast().index() + 1);
  }

  public boolean isEmpty() {
    return attempts.isEmpty() && nodes.isEmpty();
  }

  /// How many attempts the job has had.
  public int totalAttempts() {
    return nodes.stream().mapToInt(NodeWork::attempts).sum();
  }

  /// Returns the history for a retried job. Attempts that were suspected of crashing their worker
  /// (`BLAMED`) become `LOST`, so they no longer count against their tasks.
  public JobHistory forgiven() {
    return new JobHistory(
        attempts.stream()
            .map(one ->
                one.outcome() == TaskAttempt.Outcome.BLAMED
                    ? one.with(TaskAttempt.Outcome.LOST, one.detail())
                    : one)
            .toList(),
        nodes,
        usage);
  }

  /// Returns a copy in which all running attempts have ended with the given outcome.
  public JobHistory stopped(TaskAttempt.Outcome how) {
    return new JobHistory(
        attempts.stream()
            .map(one -> one.outcome() == TaskAttempt.Outcome.RUNNING ? one.with(how, "") : one)
            .toList(),
        nodes.stream().map(NodeWork::stopped).toList(),
        usage);
  }
}
