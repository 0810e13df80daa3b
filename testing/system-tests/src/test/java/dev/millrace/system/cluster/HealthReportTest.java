package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Problem;
import dev.millrace.system.process.Digests;
import dev.millrace.system.process.LoopDisk;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Faults that leave all processes running: the cluster goes on, and `health` names the cause.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("needs:loop")
@Tag("needs:netns")
@Tag("cluster")
final class HealthReportTest {
  private Machines machines;
  private Cluster cluster;
  private Path file;

  @BeforeAll
  void found(@TempDir Path work) throws Exception {
    machines = new Machines("report", 3, work);
    cluster = machines.found("master,storage,gateway,worker");
    cluster.await("three masters", status -> status.masters().size() == 3);
    byte[] bytes = new byte[100_000];
    new SplittableRandom(1).nextBytes(bytes);
    Path files = Files.createDirectory(work.resolve("files"));
    for (int i = 0; i < 20; i++) {
      Files.write(files.resolve("f" + i), bytes);
    }
    file = files.resolve("f0");
    cluster.ok("mb", "lab");
    cluster.ok("put", files + "/", "lab/files/");
  }

  @BeforeEach
  void beginHealthy() throws Exception {
    machines.network().heal();
    machines.startAll();
    cluster.awaitHealth();
  }

  @AfterAll
  void switchOff() throws IOException {
    machines.close();
  }

  private void cut(Machine one, Machine other) throws IOException {
    Network network = machines.network();
    network.dropIncoming(one.number(), "ip saddr " + network.host(other.number()));
    network.dropIncoming(other.number(), "ip saddr " + network.host(one.number()));
  }

  private static List<String> problems(ClusterStatus status) {
    return status.problems().stream()
        .filter(problem -> !problem.reminder())
        .map(Problem::what)
        .toList();
  }

  private void awaitProblem(String text) throws Exception {
    cluster.await(text, status -> problems(status).toString().contains(text));
  }

  /// What `health` prints once it has one problem. A busy machine may add another for a moment.
  private static String awaitOnlyProblem(Callable<String> health) throws Exception {
    String report =
        Await.until("one problem", health, text -> text.split("problem:", -1).length == 2);
    return report.substring(report.indexOf("problem:"));
  }

  @Test
  void putsAndJobsGoOnWhenTheFollowersCannotReachEachOther() throws Exception {
    List<Machine> followers = machines.others(machines.leader());
    cut(followers.getFirst(), followers.getLast());
    awaitProblem("can't reach each other");
    for (Machine follower : followers) {
      assertThat(Cluster.ends(follower.cli(), 0, "put", file.toString(), "lab/cut"))
          .contains("2 of 3 copies");
      assertThat(Cluster.ends(follower.cli(), 0, "run", "checksum", "sha256", "mr://lab/cut"))
          .contains(Digests.of(file));
      Cluster.ends(follower.cli(), 0, "run", "compress", "mr://lab/cut", "-o", "mr://lab/cut.zst");
    }
    assertThat(awaitOnlyProblem(() -> cluster.refused("health")))
        .contains(followers.getFirst().id().brief(), followers.getLast().id().brief());
  }

  @Test
  void commandsAtAFollowerThatIsCutOffFromTheLeaderUseAnotherGateway() throws Exception {
    Machine leader = machines.leader();
    Machine follower = machines.follower();
    cut(leader, follower);
    cluster.awaitState(follower.id(), Liveness.LOST);
    try (var client = machines.clientAt(follower)) {
      assertThatThrownBy(() -> client.admin().cluster().status())
          .hasMessageContaining("can't reach the leading master " + leader.id().brief())
          .hasMessageNotContaining("recover");
    }
    Cluster.ends(follower.cli(), 0, "put", file.toString(), "lab/elsewhere");
    assertThat(awaitOnlyProblem(() -> Cluster.ends(follower.cli(), 1, "health")))
        .contains(follower.id().brief(), "is lost");
  }

  @Test
  void damageThatAReadMeetsHasItsVolumeChecked() throws Exception {
    Machine damaged = machines.follower();
    Path segment = Homes.largest(damaged.home().resolve("disk"), ".seg");
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(300_000);
    }
    Cluster.assertStored(damaged.cli(), "lab/files/", Objects.requireNonNull(file.getParent()));
    // Repair may take a chunk before the scrub does, which then ends with the second event.
    Await.until(
        "a scrub",
        damaged.node()::output,
        log -> log.contains("event=scrubbed") || log.contains("event=scrub-damage"));
    cluster.awaitHealth();
    assertThat(cluster.ok("scrub").lines()).allMatch(line -> line.endsWith(" 0 damaged"));
  }

  @Test
  void aDiskThatHangsIsNamed() throws Exception {
    Machine slow = machines.follower();
    String disk = slow.disk().folder().toString();
    LoopDisk.run("xfs_freeze", "-f", disk);
    try {
      cluster.ok("put", file.toString(), "lab/slow");
      awaitProblem("disk " + slow.home().resolve("disk"));
    } finally {
      LoopDisk.run("xfs_freeze", "-u", disk);
    }
  }

  @Test
  void theRemedyForADeadMasterWorks() throws Exception {
    Machine dead = machines.follower();
    String id = dead.id().brief();
    dead.kill();
    awaitProblem("is lost");
    assertThat(awaitOnlyProblem(() -> cluster.refused("health")))
        .contains("'millrace remove " + id + " --lost'");
    Homes.delete(dead.home());
    dead.start(
        "--join",
        cluster
            .ok("token", "--roles", "master,storage,gateway,worker")
            .lines()
            .findFirst()
            .orElseThrow());
    dead.node().awaitOutput("joined cluster");
    cluster.ok("remove", id, "--lost");
    cluster.await(
        "three masters that answer",
        status -> status.masters().size() == 3 && status.nodes().size() == 3 && status.healthy());
  }
}
