package dev.millrace.system.releases;

import static dev.millrace.system.releases.OldLimitsTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.QuotaOperations;
import dev.millrace.client.operation.WatcherOperations;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobSpec;
import dev.millrace.model.Step;
import dev.millrace.node.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Stored data opens: the workflow run, kept output, renamed files and watcher checkpoint of an
/// [OldHome] mean what they did in the build that wrote them.
@Tag("slow")
final class OldRunsTest {
  private static final String HOMES = "dev.millrace.system.releases.OldHome#withRuns";

  @TempDir Path work;

  @ParameterizedTest
  @MethodSource(HOMES)
  void aRunKnowsItsResultsAndCleansOnlyItsOwnFiles(OldHome old) throws IOException {
    try (EmbeddedNode node = EmbeddedNode.open(old.unpack(work), old.soonAfterWriting())) {
      String id = old.fact("run");
      var run = node.call(WorkflowOperations.GET, new WorkflowOperations.RunId(id));
      assertThat(run.state()).isEqualTo(WorkflowOperations.RunState.SUCCEEDED);
      assertThat(run.steps()).map(WorkflowOperations.StepCounts::succeeded).contains(1);
      var start = new WorkflowOperations.LogPosition(id, Optional.of(0L));
      assertThat(node.call(WorkflowOperations.READ_LOG, start).text()).isEqualTo("started");
      var all = new WorkflowOperations.ResultFilter(id, 0, 0);
      assertThat(node.call(WorkflowOperations.LIST_RESULTS, all).files())
          .map(file -> file.key().value())
          .containsExactlyInAnyOrder("doubled", "report.html");

      var scope = new WorkflowOperations.CleanupScope(id, /* allRuns= */ false);
      String token = node.call(WorkflowOperations.PLAN_CLEANUP, scope).token();
      node.call(WorkflowOperations.CLEAN, new WorkflowOperations.Cleanup(id, false, token));

      assertThat(OldHomesTest.versions(node, work))
          .map(row -> row.substring(0, row.indexOf('\t')))
          .filteredOn(name -> name.startsWith("pipeline/work/") && !name.endsWith("/"))
          .containsExactly("pipeline/work/notes");
    }
  }

  @ParameterizedTest
  @MethodSource(HOMES)
  void renamedBytesCountOnceAndKeptOutputCanBePublished(OldHome old) throws IOException {
    try (EmbeddedNode node = EmbeddedNode.open(old.unpack(work), old.soonAfterWriting())) {
      var tight = new BucketName("tight");
      JobId refused = JobId.parse(old.fact("refusedStep"));
      assertThat(node.call(QuotaOperations.LIST_USAGE, Operation.NONE).kept())
          .as("the step's 50 bytes, and the description of its result, whose length varies")
          .singleElement()
          .isIn(
              LongStream.rangeClosed(162, 168)
                  .mapToObj(bytes -> new QuotaOperations.KeptJobOutput(refused, tight, bytes))
                  .toList());
      assertRefused(ErrorCode.QUOTA_EXCEEDED, () -> OldLimitsTest.put(node, "tight", "new", 41));
      OldLimitsTest.put(node, "tight", "new", 40);

      node.call(
          QuotaOperations.SET_BUCKET,
          new QuotaOperations.SetBucketQuota(tight, Optional.of(150L), Optional.empty()));
      var progress = node.jobs().retryFailed(refused);
      while (!progress.job().state().ended()) {
        progress = node.jobs().await(refused, progress.revision(), Duration.ofSeconds(1));
      }

      assertThat(OldLimitsTest.read(node, tight, "kept")).isEqualTo("0".repeat(49) + "7");
    }
  }

  @ParameterizedTest
  @MethodSource(HOMES)
  void environmentsSplittingAndCheckpointsKeepTheirMeaning(OldHome old) throws IOException {
    try (EmbeddedNode node = EmbeddedNode.open(old.unpack(work), old.soonAfterWriting())) {
      Step step =
          spec(node, old.fact("stepWithEnvironment")).program().settings().step().orElseThrow();
      assertThat(step.environments())
          .map(tools -> tools.archive().key().value() + " at " + tools.path())
          .containsExactly("tools at /tools");
      assertThat(spec(node, old.fact("unsplitJob")).program().isUnsplitCommand()).isTrue();

      Millrace writer = node.service().as(node.service().authenticate(old.fact("token"), "::1"));
      var read =
          new WatcherOperations.CheckpointRequest(
              new BucketName("ward"), "scans/", "scope", 0, Optional.empty());
      assertThat(writer.call(WatcherOperations.CHECKPOINT, read).number()).isEqualTo(7);
    }
  }

  private static JobSpec spec(Millrace node, String job) {
    return node.jobs().progress(JobId.parse(job)).job().spec();
  }
}
