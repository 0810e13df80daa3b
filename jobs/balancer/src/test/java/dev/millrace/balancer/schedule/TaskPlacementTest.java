package dev.millrace.balancer.schedule;

import static dev.millrace.balancer.schedule.SimulatedCluster.PLUG_IN;
import static dev.millrace.balancer.schedule.SimulatedCluster.SECOND;
import static dev.millrace.balancer.schedule.SimulatedCluster.SLOTS;
import static dev.millrace.balancer.schedule.SimulatedCluster.STEP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Limits;
import dev.millrace.model.JobProgress;
import dev.millrace.model.Priority;
import dev.millrace.model.TaskResult;
import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.task.WorkerOffer;
import dev.millrace.testkit.TestValues;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TaskPlacementTest {
  private final SimulatedCluster cluster = new SimulatedCluster(5);

  private static WorkerOffer withOtherVersion(SimulatedWorker worker) {
    return TestValues.workerOffer(
        worker.node,
        worker.node,
        SLOTS,
        SLOTS,
        new Equipment(1, 0, Map.of("compress", "other"), Map.of()),
        1);
  }

  @ParameterizedTest
  @ValueSource(ints = {320, 1024, 8192})
  void nineTenthsAreReadWhereTheyLieAndNoPieceCrossesARun(int mebibytes) {
    SimulatedJob job = cluster.submit(PLUG_IN, mebibytes);
    long nanos = cluster.finish(job);

    assertThat(job.live.run.attempts().spread(0, Optional.empty()).locality().orElseThrow())
        .isGreaterThanOrEqualTo(0.9);
    assertThat(job.published)
        .hasSize(cluster.executions())
        .allMatch(piece ->
            piece.inputOffset() % Limits.RUN_BYTES + piece.inputBytes() <= Limits.RUN_BYTES);
    long evenNanos = mebibytes * cluster.worker(0).nanosPerMebibyte / (5 * SLOTS);
    assertThat(nanos).as("all slots are used").isLessThan(evenNanos * 11 / 10 + SECOND);
  }

  @Test
  void singlePiecesGoToTheLeastLoadedHoldersAtOnce() {
    for (int i = 0; i < 3; i++) {
      cluster.submit(PLUG_IN, 1);
    }
    cluster.run(STEP);

    assertThat(cluster.workers)
        .extracting(worker -> worker.begun.size())
        .containsExactly(0, 0, 1, 1, 1);
  }

  @Test
  void aWorkerThatJoinsWaitsATenthOfAPieceAndTheEstimateFallsAtOnce() {
    SimulatedJob job = cluster.submit(PLUG_IN, 4096);
    cluster.run(5 * SECOND);
    JobProgress before = cluster.progress(job);
    SimulatedWorker sixth = cluster.join();
    JobProgress after = cluster.progress(job);

    assertThat(after.revision()).isGreaterThan(before.revision());
    assertThat(after.remaining().orElseThrow().millis())
        .isLessThan(before.remaining().orElseThrow().millis() * 9 / 10);
    assertThat(after.piecesTotal())
        .as("the rest is cut for more slots")
        .isGreaterThan(before.piecesTotal());
    assertThat(cluster.runUntil(() -> sixth.begun.size() == SLOTS))
        .isBetween(SECOND / 10, SECOND / 4);
  }

  @Test
  void theWaitForAHolderIsHalfASecondAtMost() {
    cluster.workers.forEach(worker -> worker.nanosPerMebibyte = 30 * SECOND);
    cluster.submit(PLUG_IN, 64);
    cluster.run(40 * SECOND);
    SimulatedWorker sixth = cluster.join();

    assertThat(cluster.runUntil(() -> !sixth.begun.isEmpty()))
        .isEqualTo(TaskPlacement.LOCAL_WAIT_NANOS + STEP);
  }

  @Test
  void onlyWorkersWithTheProgramAndWithPlacesGetTasks() {
    cluster.offer(cluster.worker(2), withOtherVersion(cluster.worker(2)));
    cluster.offer(cluster.worker(3), withOtherVersion(cluster.worker(3)));
    cluster.offer(cluster.worker(4), cluster.worker(4).offer.withoutPlaces());
    SimulatedJob job = cluster.submit(PLUG_IN, 64);

    assertThat(cluster.progress(job).spread().orElseThrow().slots()).isEqualTo(2 * SLOTS);
    cluster.finish(job);
    assertThat(job.published)
        .extracting(TaskResult::node)
        .containsOnly(cluster.worker(0).node, cluster.worker(1).node);
  }

  @Test
  void jobsShareTheSlotsOfAllWorkersByPriority() {
    SimulatedJob low = cluster.submit(PLUG_IN, 8192, Priority.LOW);
    SimulatedJob normal = cluster.submit(PLUG_IN, 8192);
    cluster.run(20 * SECOND);

    assertThat(low.live.run.stage().runningTasks()).isEqualTo(2);
    assertThat(normal.live.run.stage().runningTasks()).isEqualTo(8);
    assertThat(cluster.finish(cluster.submit(PLUG_IN, 1)))
        .as("a small job overtakes")
        .isLessThan(SECOND / 4);
  }

  @Test
  void briefTasksFillThePlaces() {
    cluster.workers.forEach(worker -> worker.nanosPerMebibyte = 0);
    cluster.submit(PLUG_IN, 16_384);
    cluster.run(3 * STEP);

    assertThat(cluster.workers).anyMatch(worker -> worker.running().size() > SLOTS);
  }

  @Test
  void aJobSaysWhyItWaits() {
    SimulatedCluster empty = new SimulatedCluster(0);
    SimulatedJob job = empty.submit(PLUG_IN, 64);
    empty.run(60 * SECOND);
    assertThat(empty.waiting(job)).contains("the cluster has no worker");

    SimulatedWorker worker = empty.join();
    WorkerOffer usual = worker.offer;
    empty.offer(worker, usual.withoutPlaces());
    assertThat(empty.waiting(job)).contains("every worker is unresponsive or draining");
    empty.offer(worker, withOtherVersion(worker));
    assertThat(empty.waiting(job)).contains("no available worker has its version of 'compress'");
    empty.offer(worker, usual);
    empty.run(STEP);
    assertThat(empty.waiting(job)).isEmpty();
    assertThat(empty.waiting(empty.submit(PLUG_IN, 1)))
        .contains("other jobs are using all the slots that can run it");

    worker.silent = true;
    empty.run(SECOND);
    assertThat(empty.waiting(job).orElseThrow()).endsWith("has task 0 and is not responding");
    worker.silent = false;
    empty.finish(job);
  }
}
