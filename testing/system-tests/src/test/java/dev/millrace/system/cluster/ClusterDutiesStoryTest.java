package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.DutyOperations;
import dev.millrace.client.operation.DutyOperations.DutyCondition;
import dev.millrace.client.operation.DutyOperations.DutyStatus;
import dev.millrace.client.operation.Operation;
import dev.millrace.home.RunningNode;
import dev.millrace.net.duty.Duty;
import dev.millrace.net.duty.DutyScope;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeWebhook;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A duty fails at a node that does not lead, and later that node is lost.
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("cluster")
final class ClusterDutiesStoryTest {
  private static final Set<DutyScope> NOT_HERE =
      Set.of(DutyScope.MACHINE, DutyScope.BUSY_GATEWAY, DutyScope.BACKUP_MASTER);

  @TempDir Path work;

  @Test
  void aFailingDutyIsAProblemUntilItSucceedsAndALostNodeIsUnknown() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (var chat = new FakeWebhook();
        Server local =
            new Server(
                "duties",
                cli,
                List.of(
                    "local", "1", "--set", "s3.port=0", "--set", "alerts.webhook=" + chat.url()));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      assertThat(duties(cluster))
          .extracting(DutyStatus::name)
          .containsAll(
              Stream.of(Duty.values())
                  .filter(duty -> !NOT_HERE.contains(duty.scope()))
                  .map(Duty::label)
                  .toList());

      Path other = work.resolve("other");
      Path token = other.resolve("token");
      try (var _ = cluster.join("duties-other", other)) {
        Await.until("the token", () -> Files.exists(token), there -> there);
        cluster.awaitHealth();
        Files.delete(token);
        Files.createDirectory(token);
        Await.until("the alert", () -> chat.values("alert"), it -> !it.isEmpty());
        assertThat(chat.values("alert")).singleElement().asString().startsWith("duty/master-keys/");
        assertThat(cluster.refused("health")).contains("duty master-keys", token.toString());
        assertThat(cluster.ok("duties")).containsPattern("master-keys +failing");
        assertThat(metrics(cli))
            .containsPattern("millrace_duty_failing\\{duty=\"master-keys\".*} 1.0")
            .contains("millrace_healthy 0.0");

        Files.delete(token);
        cluster.awaitHealth();
      }
      assertThat(duties(cluster))
          .filteredOn(duty -> duty.state() == DutyCondition.UNKNOWN)
          .singleElement()
          .matches(duty -> duty.failures().isEmpty() && duty.lastError().isPresent());
      assertThat(
              Await.until("the loss", () -> cli.run("health").out(), it -> it.contains("is lost")))
          .doesNotContain("duty");
    }
  }

  private static List<DutyStatus> duties(Cluster cluster) {
    return cluster.client().call(DutyOperations.LIST_DUTIES, Operation.NONE).duties();
  }

  private static String metrics(Cli cli) throws Exception {
    Path home = cli.home().resolve("local/1");
    URI api = RunningNode.find(home).orElseThrow().address();
    String token = Files.readString(home.resolve("token")).strip();
    try (HttpClient http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(api.resolve("/metrics"))
              .header("Authorization", "Bearer " + token);
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
