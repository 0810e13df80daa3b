package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Files;
import dev.millrace.client.Millrace;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeWebhook;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Events and alerts on `millrace local 3`, with the AWS CLI and `mc`.
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("needs:micromamba")
@Tag("fetch:s3-tools")
@Tag("cluster")
final class ClusterEventsTest {
  private static final int FILES = 100;

  @TempDir Path work;

  @Test
  void eventsArriveInOrderAfterAnOutageAndAKillOfTheLeader() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (var receiver = new FakeWebhook();
        var chat = new FakeWebhook();
        Server local =
            new Server(
                "events",
                cli,
                List.of(
                    "local", "3", "--set", "s3.port=0", "--set", "alerts.webhook=" + chat.url()));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("alerts", "test");
      assertThat(chat.values("alert")).filteredOn("test"::equals).hasSize(3);
      cluster.ok("events", "add", "lims", receiver.url());
      receiver.answer(503);
      useTools(cli);
      List<String> expected =
          new ArrayList<>(List.of("in%2Fa+b.csv", "in%2Fcopy.csv", "in%2Fa+b.csv"));
      Millrace client = cluster.client();
      for (int i = 0; i < FILES; i++) {
        expected.add("in%2F" + i);
        client
            .files()
            .put(
                Files.PutRequest.of(new BucketName("ward"), new ObjectKey("in/" + i)),
                InputStream.nullInputStream());
      }
      Await.until(
          "the backlog in health",
          () -> cli.run("health").out(),
          it -> it.contains("lims has a backlog") && it.contains("status 503"));
      long leader = cluster.leader().pid();
      receiver.answer(200);
      Await.until("the first event", () -> receiver.posts().size(), count -> count > 0);
      local.killChild(leader);
      Await.until(
          "the last event", () -> receiver.values("key"), it -> it.contains(expected.getLast()));

      assertThat(receiver.values("sequencer")).isSorted();
      assertThat(receiver.values("key")).containsSubsequence(expected).hasSameElementsAs(expected);
      assertThat(receiver.values("principalId")).contains("anna");
      cluster.awaitHealth();
    }
  }

  private void useTools(Cli cli) throws Exception {
    Map<String, String> variables = new HashMap<>();
    cli.shell("$MILLRACE users add anna >&2; $MILLRACE users key anna")
        .out()
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(it -> variables.put(it[0], it[1]));
    variables.put("PATH", OutsideTools.conda() + ":" + System.getenv("PATH"));
    var story =
        OutsideTools.isolated(
            work, variables, List.of(OutsideTools.STORIES.resolve("events.sh").toString()));
    var _ = OutsideTools.run(story, Path.of("target", "story-events.log"));
  }
}
