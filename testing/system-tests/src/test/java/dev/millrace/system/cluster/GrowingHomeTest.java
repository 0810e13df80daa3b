package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.cluster.Liveness;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.Digests;
import dev.millrace.system.process.LoopDisk;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A home on one machine grows into a cluster of three, rests for a month, and shrinks again.
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("needs:gcc")
@Tag("needs:loop")
@Tag("needs:netns")
@Tag("cluster")
final class GrowingHomeTest {
  /// Moves the wall clock of a process. Unlike libfaketime, it does not slow the process down.
  private static final String IN_30_DAYS =
      """
      void *dlsym(void *library, const char *name);
      int clock_gettime(int clock, long *time) {
        static int (*next)(int, long *);
        if (!next) next = dlsym((void *) -1 /* RTLD_NEXT */, "clock_gettime");
        int result = next(clock, time);
        if (result == 0 && clock == 0 /* CLOCK_REALTIME */) time[0] += 30 * 86400;
        return result;
      }
      """;

  @TempDir Path work;

  @Test
  void keepsItsFiles() throws Exception {
    try (Machines machines = new Machines("growing", 3, work)) {
      Machine first = machines.all().getFirst();
      Path files = Homes.sampleFiles(work);
      Cluster.ends(first.cli(), 0, "mb", "lab");
      Cluster.ends(first.cli(), 0, "put", files + "/", "lab/");
      oneMachineLoadsNoClassOfTheNetwork(first.cli());

      Cluster cluster = machines.found("storage,gateway,worker");
      assertThat(first.node().output()).contains("lab", "auto");
      copiesFollowAndHealthAsksForMasters(machines, cluster);
      jobsRunThroughAnyGateway(machines);
      allAreOffFor30Days(machines, cluster);

      // The machine that had the only copy is not needed any more.
      String id = first.id().brief();
      assertThat(cluster.refused("remove", id)).contains("masters remove " + id);
      assertThat(cluster.ok("masters", "remove", id)).contains("two are less reliable than one");
      first.kill();
      assertThat(Cluster.ends(first.cli(), 1, "masters", "recover", "--only-me"))
          .contains("would split");
      cluster.awaitState(first.id(), Liveness.LOST);

      // A thief starts it again.
      first.start();
      Cli second = machines.all().get(1).cli();
      String large = files.resolve("large").toString();
      Await.until(
          "it holds copies again",
          () -> second.run("put", "--require-full", large, "lab/large").status(),
          status -> status == 0);
      assertThat(Cluster.ends(second, 1, "remove", id, "--lost")).contains("--force");
      assertThat(Cluster.ends(second, 0, "remove", id, "--force")).contains("key rotate");
      first.node().awaitOutput("it was removed from the cluster");
      assertThat(Cluster.ends(second, 0, "key", "rotate"))
          .contains("waiting for every master", "the API has a new token");
      Cluster.assertStored(second, "lab/", files);
      assertThat(cluster.refused("ls")).contains("token");

      theLastMachineGoesOnAlone(machines.all().get(1), machines.all().get(2));
    }
  }

  /// The start-up cache is off, because it would load its classes whether they are used or not.
  private void oneMachineLoadsNoClassOfTheNetwork(Cli cli) throws Exception {
    Path loaded = work.resolve("classes.log");
    String options = "-XX:AOTMode=off -Xlog:class+load:file=" + loaded;
    assertThat(
            cli.run(Map.of("MILLRACE_JAVA_OPTS", options), "run", "count", "mr://lab/small")
                .status())
        .isZero();
    assertThat(Files.readAllLines(loaded))
        .anyMatch(line -> line.contains(" org.apache.ratis.server."))
        .noneMatch(line -> line.contains(".io.grpc.") || line.contains(" zmq."));
  }

  private static void copiesFollowAndHealthAsksForMasters(Machines machines, Cluster cluster)
      throws Exception {
    cluster.await(
        "only inline files are at risk",
        status ->
            status.nodes().stream().allMatch(node -> node.usage().storedBytes() > 9_500_000)
                && status.redundancy().repairing().volumes() == 0
                && !status.redundancy().counting()
                && status.redundancy().atRisk() > 0);
    assertThat(cluster.refused("health"))
        .contains("millrace masters add", "back up the 'keys' and 'cluster' folders");
    List<Machine> all = machines.all();
    assertThat(cluster.refused("masters", "remove", all.getFirst().id().brief()))
        .containsAnyOf("last", "only");
    assertThat(cluster.ok("masters", "add", all.get(1).id().brief(), all.get(2).id().brief()))
        .contains("waiting for", "leader");
    assertThat(cluster.awaitHealth().masters()).hasSize(3);
    assertThat(cluster.refused("policy", "lab", "replicated(4)")).contains("3 machines");
    cluster.ok("policy", "lab", "replicated(3)");
    assertThat(cluster.refused("drain", all.get(2).id().brief())).contains(all.get(2).id().brief());
    cluster.ok("policy", "lab", "auto");
  }

  private void theLastMachineGoesOnAlone(Machine last, Machine dead) throws Exception {
    dead.kill();
    last.kill();
    assertThat(Cluster.ends(last.cli(), 2, "masters", "recover")).contains("--only-me");
    Cluster.ends(last.cli(), 0, "masters", "recover", "--only-me");
    last.start();
    last.node().awaitOutput("listens on");
    Cluster.assertStored(last.cli(), "lab/", work.resolve("files"));
    assertThat(Cluster.ends(last.cli(), 0, "masters"))
        .containsPattern(dead.id().brief() + " +(suspect|lost)");
    String id = dead.id().brief();
    Cluster.ends(last.cli(), 0, "masters", "remove", id);
    Await.until(
        "removed", () -> last.cli().run("remove", id, "--lost").status(), status -> status == 0);
    Cluster.ends(
        last.cli(),
        0,
        "put",
        "--require-full",
        work.resolve("files/large").toString(),
        "lab/large");
    Cluster.assertStored(last.cli(), "lab/", work.resolve("files"));
  }

  private void jobsRunThroughAnyGateway(Machines machines) throws Exception {
    assertThat(
            Cluster.ends(
                machines.follower().cli(), 0, "run", "checksum", "sha256", "mr://lab/large"))
        .contains(Digests.of(work.resolve("files/large")));
  }

  private void allAreOffFor30Days(Machines machines, Cluster cluster) throws Exception {
    Path source = Files.writeString(work.resolve("later.c"), IN_30_DAYS);
    Path library = work.resolve("later.so");
    LoopDisk.run(
        "gcc", "-shared", "-fPIC", "-nostdlib", "-o", library.toString(), source.toString());
    long before = cluster.awaitHealth().redundancy().countedMillis();
    for (Machine machine : machines.all()) {
      machine.node().stop();
      machine.preload(library);
    }
    machines.startAll();
    long after = cluster.awaitHealth().redundancy().countedMillis();
    assertThat(Duration.ofMillis(after - before).toDays()).isEqualTo(30);
    cluster.ok("put", work.resolve("files/large").toString(), "lab/large");
  }
}
