package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.millrace.model.JobId;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskAttempt.Outcome;
import dev.millrace.system.demo.Corpus;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Public recordings are analysed on `millrace local 3` while a worker is killed.
@Tag("full")
@Tag("data")
@Tag("needs:zip")
@Tag("needs:xz")
@Tag("cluster")
@Tag("optimized")
final class ClusterAnalysesTest {
  private record Running(JobId job, TaskAttempt attempt) {}

  @TempDir Path work;

  @Test
  void theResultsAreThoseOfOneMachine() throws Exception {
    Path ward = Files.createDirectory(work.resolve("ward"));
    for (Path file : Corpus.ward()) {
      Files.copy(file, ward.resolve(file.getFileName()));
    }
    Cluster.ends(Cli.of(work.resolve("alone"), work), 0, "analyse", "ward", "-o", "expected");
    JsonNode totals = new ObjectMapper().readTree(work.resolve("expected/report.json").toFile());
    assertThat(totals.get("kept").asLong()).isEqualTo(25_493 + 2 * 650_000);
    assertThat(totals.at("/channels/HR/mean").asDouble()).isCloseTo(89.1806, within(0.00005));

    Cli cli = Cli.of(work.resolve("home"), work);
    try (Server local = new Server("analyses", cli, List.of("local", "3"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", "lab");
      cluster.ok("put", "ward/", "lab/ward/");
      var status = cluster.awaitHealth();
      String[] analyse = {"analyse", "mr://lab/ward/", "-o", "mr://lab/out/"};
      var command = new FutureTask<>(() -> cli.run(analyse));
      Thread.ofVirtual().start(command);
      Running victim =
          Await.until("an ECG under way", () -> runningEcg(cluster), Optional::isPresent)
              .orElseThrow();
      var killed = Cluster.node(status, victim.attempt().node());
      local.killChild(killed.pid());

      Cli.Result result = command.get();
      String lostAnswer = ":" + killed.member().addresses().apiPort() + ": the connection was lost";
      if (result.err().contains(lostAnswer)) {
        // The worker was also the command's gateway. A job whose answer was lost is not submitted
        // again, and the message asks for another run.
        System.out.println(result.err());
        assertThat(result.status()).isEqualTo(1);
        result = cli.run(analyse);
      }
      assertThat(result.status()).as(result.err()).isZero();
      assertThat(result.out()).contains("55 done, 0 failed");
      System.out.println(cluster.ok("job", victim.job().toString(), "--pieces"));
      Cluster.assertStored(cli, "lab/out/", work.resolve("expected"));
      cluster.ok("rm", "--recursive", "lab/out/100/");
      cluster.ok("rm", "--recursive", "lab/ward/");
      assertThat(cluster.ok("ls", "-r", "lab"))
          .contains("out/208/beats.csv")
          .doesNotContain("out/100/", "ward/");
    }
  }

  /// An ECG takes longest, so the kill meets its task.
  private static Optional<Running> runningEcg(Cluster cluster) {
    var jobs = cluster.client().jobs();
    return jobs.list().stream()
        .filter(one -> one.job().spec().outputKey().value().matches("out/\\d+/?"))
        .map(one -> one.job().id())
        .flatMap(job -> jobs.pieces(job, 0).attempts().stream().map(one -> new Running(job, one)))
        .filter(one -> one.attempt().outcome() == Outcome.RUNNING)
        .findFirst();
  }
}
