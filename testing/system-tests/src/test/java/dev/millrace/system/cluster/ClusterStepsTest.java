package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Files;
import dev.millrace.client.Millrace;
import dev.millrace.client.Steps;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.model.task.LogRequest;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.TestImages;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Steps on `millrace local 3`, where workers reach their snapshot through the leading master.
@Tag("full")
@Tag("needs:sandbox")
@Tag("needs:busybox")
@Tag("cluster")
final class ClusterStepsTest {
  private static final BucketName LAB = new BucketName("lab");

  /// The small files are inline, so the worker's report takes several megabytes.
  private static final String MANY_FILES =
      """
      cat big > copy; mkdir many; text=$(seq 300); i=0
      while [ $i -lt 5000 ]; do echo "$text" > many/$i; i=$((i + 1)); done
      """;

  @TempDir Path work;

  @Test
  void aLargeCommitReachesTheNextStepWhoseOutputIsLive() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (Server local = new Server("steps", cli, List.of("local", "3"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      Millrace client = cluster.client();
      client.files().createBucket(LAB, Optional.empty());
      var steps = new Steps(client.jobs(), client.files());
      ObjectRef image = put(client, "image", TestImages.storedBusybox());
      ObjectRef big = put(client, "p/big", new byte[20 << 20]);

      JobInfo large =
          steps.await(steps.submit(shell(MANY_FILES), image, Step.DEFAULT_LIMITS).job().id());
      assertThat(large.state()).as("%s", large.failure()).isEqualTo(JobState.SUCCEEDED);
      assertThat(large.files().orElseThrow().count()).isBetween(5001, 5002);
      assertThat(cluster.ok("cat", "mr://lab/p/many/4999")).contains("\n300\n");
      assertThat(client.jobs().explain(large.id(), 10).inputs())
          .map(it -> it.ref())
          .containsExactly(big);

      Step slow = shell("cmp big copy && echo started; sleep 9999");
      JobId id = steps.submit(slow, image, Step.DEFAULT_LIMITS).job().id();
      Await.until(
          "the step's output",
          () -> client.jobs().running(id, new LogRequest(100, Map.of(), true)),
          tasks -> tasks.stream().anyMatch(it -> it.log().text().equals("started\n")));
      client.jobs().cancel(id);
    }
  }

  private static Step shell(String script) {
    return Step.of(List.of("sh", "-c", script))
        .withEntrypoint(List.of())
        .withWorkingDirectory("/data")
        .withBinds(List.of(new Step.Bind("/data", LAB, "p/", true)));
  }

  private static ObjectRef put(Millrace client, String key, byte[] content) {
    return client
        .files()
        .put(Files.PutRequest.of(LAB, new ObjectKey(key)), new ByteArrayInputStream(content))
        .ref();
  }
}
