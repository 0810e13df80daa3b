package dev.millrace.balancer;

import static dev.millrace.balancer.SimulatedCluster.PLUG_IN;
import static dev.millrace.balancer.SimulatedCluster.SECOND;
import static dev.millrace.balancer.SimulatedCluster.STEP;
import static dev.millrace.balancer.SimulatedCluster.TWO_STAGES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.TaskResult;
import dev.millrace.model.task.HeldAttempt;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskAttempt.Cause;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InheritanceTest {
  private final SimulatedCluster cluster = new SimulatedCluster(5);

  @Test
  void aWorkerKeepsAResultUntilItIsRecorded() {
    SimulatedJob job = cluster.submit(PLUG_IN, 1024);
    cluster.runUntil(() -> !job.recorded.isEmpty());
    assertThat(kept()).containsAll(job.recorded.values());
    cluster.run(STEP);

    assertThat(kept()).doesNotContainAnyElementsOf(job.recorded.values());
  }

  private List<TaskResult> kept() {
    return cluster.workers.stream()
        .flatMap(worker -> worker.held().stream())
        .flatMap(held -> held.result().stream())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, SECOND / 5})
  void takeoversInAllPhasesRepeatNothing(long slowNanos) {
    SimulatedJob job = cluster.submit(TWO_STAGES, 1024);
    int takeovers = 0;
    for (; !job.ended(); takeovers++) {
      cluster.takeOver(slowNanos);
      cluster.run((5 + takeovers % 7 * 5) * STEP);
    }

    assertThat(takeovers).isGreaterThanOrEqualTo(20);
    assertThat(job.end).isEmpty();
    assertThat(cluster.executions()).isEqualTo(job.recorded.size());
  }

  @Test
  void whatAWorkerOffersAfterTheRestWasCutIsRefused() {
    SimulatedJob job = cluster.submit(PLUG_IN, 1024);
    cluster.run(2 * SECOND);
    SimulatedWorker late = cluster.worker(2);
    List<HeldAttempt> held = late.held();
    late.silent = true;
    cluster.takeOver(0);
    late.silent = false;
    cluster.run(STEP);

    assertThat(late.held()).doesNotContainAnyElementsOf(held);
    assertThat(job.attempts(Cause.ADOPTED))
        .anyMatch(attempt -> !attempt.node().equals(late.node))
        .filteredOn(attempt -> attempt.node().equals(late.node))
        .isNotEmpty()
        .allMatch(attempt -> attempt.outcome() == TaskAttempt.Outcome.ABANDONED);
    cluster.finish(job);
  }

  @Test
  void attemptsOfAJobThatDoesNotGoOnAreStopped() {
    cluster.submit(PLUG_IN, 1024);
    cluster.run(2 * SECOND);
    cluster.jobs.clear();
    cluster.takeOver(0);
    cluster.run(STEP);

    assertThat(cluster.workers).allMatch(worker -> worker.held().isEmpty());
  }
}
