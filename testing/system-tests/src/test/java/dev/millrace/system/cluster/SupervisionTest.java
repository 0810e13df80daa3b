package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.api.BearerToken;
import dev.millrace.client.remote.Gateway;
import dev.millrace.home.RunningNode;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.ProcessTable;
import dev.millrace.model.cluster.Role;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.LoopDisk;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two machines of `millrace local` keep each other running, and survive the loss of their catalog.
///
/// `-Dmillrace.cluster.monitor-kills=N` kills a monitor N times.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("full")
@Tag("cluster")
final class SupervisionTest {
  private static final int MONITOR_KILLS = Integer.getInteger("millrace.cluster.monitor-kills", 1);
  private static final List<String> LOCAL =
      List.of("local", "2", "--set", "monitor.gateways=1..2", "--set", "catalog.backup-every=1");

  @TempDir Path work;
  private Cli cli;
  private Path files;

  @BeforeEach
  void prepare() throws IOException {
    cli = Cli.of(work.resolve("it's home"), work);
    files = Homes.sampleFiles(work);
  }

  @Test
  void everythingComesBack() throws Exception {
    try (Server local = new Server("supervision", cli, LOCAL);
        Cluster cluster = connect(local)) {
      assertThat(cluster.refused("local", "2")).contains("is already running on it");
      cluster.ok("mb", "lab");
      cluster.ok("put", files + "/", "lab/");
      cluster.awaitCopyOfCatalog();
      siblingsRestartEachOther(cluster);
      theOnlyMasterIsRestartedByItsNewMonitor(cluster);
      gatewaysFollowDemand(cluster);
      aCrashLoopIsReported(cluster);
      List<Long> all = processes(cluster);
      local.stop();
      awaitEnd(all);
    }
    theCatalogIsRestoredFromTheOtherNode();
    try (Server local = new Server("supervision", cli, LOCAL);
        Cluster cluster = connect(local)) {
      Cluster.assertStored(cli, "lab/", files);
      cluster.ok("put", files + "/", "lab/later/");
      // The two inline files stay below their target, because there is one master.
      cluster.await(
          "repaired",
          status -> !status.redundancy().counting() && status.redundancy().belowTarget() == 2);
      List<Long> all = processes(cluster);
      kill(local.pid());
      awaitEnd(all);
    }
  }

  @Test
  void copiedHomesSayWhyTheyWaitAndWhatToDo() throws Exception {
    List<String> three = List.of("local", "3");
    try (Server local = new Server("original", cli, three)) {
      local.awaitOutput("\nready");
      local.stop();
    }
    Path copy = work.resolve("copy");
    LoopDisk.run("cp", "-a", cli.home().toString(), copy.toString());
    try (Server local = new Server("copied", Cli.of(copy, work), three)) {
      local.awaitOutput("waiting: catalog log " + copy);
      assertThat(local.output()).contains("a copy", "'millrace masters recover --only-me'");
    }
  }

  private void siblingsRestartEachOther(Cluster cluster) throws Exception {
    for (int round = 0; round < MONITOR_KILLS; round++) {
      int machine = round % 2 + 1;
      ProcessTable before = await(cluster, machine, "running", _ -> true);
      kill(before.pid());
      ProcessTable after =
          await(cluster, machine, "restarted", table -> table.pid() != before.pid());
      assertThat(after.processes()).as("adopted").isEqualTo(before.processes());
      assertThat(Files.readAllLines(cli.home().resolve("local/restarts")))
          .hasSize(round + 1)
          .last()
          .asString()
          .startsWith("m" + machine + " by m" + (3 - machine));
    }
  }

  private void theOnlyMasterIsRestartedByItsNewMonitor(Cluster cluster) throws Exception {
    kill(cluster.leader().pid());
    await(
        cluster,
        1,
        "has restarted its node",
        table -> table.processes().getFirst().restarts() == 1);
    assertThat(cluster.ok("monitors")).containsPattern("m1 .*/local/1 +running +\\d+ +1");
  }

  private void gatewaysFollowDemand(Cluster cluster) throws Exception {
    URI api = RunningNode.find(home(2)).orElseThrow().address();
    List<Socket> sessions = new ArrayList<>();
    try {
      while (sessions.size() <= 64) {
        sessions.add(new Socket(api.getHost(), api.getPort()));
      }
      cluster.await(
          "a further gateway",
          status ->
              status.members().stream()
                  .anyMatch(member ->
                      member.roles().equals(Set.of(Role.GATEWAY))
                          && member.machine().equals("m2")
                          && member.liveness() == Liveness.OPEN));
    } finally {
      for (Socket session : sessions) {
        session.close();
      }
    }
    Await.until(
        "its home is deleted",
        () -> cli.home().resolve("local/m2/monitor/gateway-1"),
        Files::notExists);
    cluster.await("it is removed", status -> status.members().size() == 2);
  }

  private void aCrashLoopIsReported(Cluster cluster) throws Exception {
    Path settings = Files.writeString(home(2).resolve("millrace.toml"), "nonsense = 1\n");
    kill(RunningNode.find(home(2)).orElseThrow().pid());
    await(
        cluster,
        2,
        "sees a loop",
        table -> table.processes().getFirst().state() == ProcessTable.State.LOOPING);
    assertThat(cluster.refused("health"))
        .containsPattern("crash loop: 6 in \\d min: last line .*nonsense");
    Files.delete(settings);
  }

  private void theCatalogIsRestoredFromTheOtherNode() throws Exception {
    Cli master = Cli.of(home(1), work);
    Cli other = Cli.of(home(2), work);
    String[] restore = {"catalog", "restore", "--cluster"};
    assertThat(Cluster.ends(other, 1, restore)).contains("not a master");
    assertThat(Cluster.ends(master, 1, restore)).contains("still has one");
    Homes.delete(home(1).resolve("catalog"));
    Homes.delete(home(1).resolve("disk/volumes"));
    try (Server node = new Server("supervision-2", other, List.of("up"))) {
      node.awaitOutput("event=http-started");
      Await.until("restored", () -> master.run(restore), result -> result.status() == 0);
      node.stop();
    }
  }

  private Path home(int number) {
    return cli.home().resolve("local/" + number);
  }

  private Cluster connect(Server local) throws Exception {
    local.awaitOutput("\nready");
    Gateway first =
        new Gateway(
            RunningNode.find(home(1)).orElseThrow().address(),
            Optional.empty(),
            BearerToken.read(RunningNode.tokenFile(home(1))),
            false);
    return new Cluster(cli, () -> List.of(first));
  }

  private static ProcessTable await(
      Cluster cluster, int machine, String what, Predicate<ProcessTable> wanted) throws Exception {
    return Await.until(
        "monitor " + machine + " " + what,
        () -> cluster.client().admin().cluster().monitors().get(machine - 1).table(),
        table -> table.pid() != 0 && wanted.test(table));
  }

  private static List<Long> processes(Cluster cluster) throws Exception {
    List<Long> pids = new ArrayList<>();
    for (int machine : List.of(1, 2)) {
      ProcessTable table = await(cluster, machine, "running", _ -> true);
      pids.add(table.pid());
      table.processes().forEach(node -> pids.add(node.pid()));
    }
    return pids;
  }

  private static void kill(long pid) {
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
  }

  /// A process that has ended has no program, even before it is collected.
  private static void awaitEnd(List<Long> pids) throws Exception {
    Await.until(
        "all have ended",
        () -> pids.stream().filter(pid -> Files.exists(Path.of("/proc/" + pid + "/exe"))).toList(),
        List::isEmpty);
  }
}
