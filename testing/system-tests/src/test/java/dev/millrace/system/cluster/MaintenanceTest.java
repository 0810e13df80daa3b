package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.ClusterAdmin;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The steps of the manual for a lost catalog and for an upgrade, with three masters and a node
/// that only stores.
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("needs:loop")
@Tag("needs:netns")
@Tag("cluster")
final class MaintenanceTest {
  @TempDir Path work;

  @Test
  void theCatalogIsRestoredAndThenAllNodesAreUpgraded() throws Exception {
    try (Machines masters = new Machines("maintenance", 3, work);
        Machine storage = new Machine("maintenance", 4, masters.network(), work)) {
      for (Machine master : masters.all()) {
        Files.writeString(
            Files.createDirectories(master.home()).resolve("millrace.toml"),
            "[catalog]\nbackup-every = 1\n");
      }
      Cluster cluster = masters.found("master,storage,gateway");
      storage.start("--join", cluster.ok("token", "--roles", "storage").strip());
      awaitBack(cluster, storage);
      Path files = Homes.sampleFiles(work);
      cluster.ok("mb", "lab");
      cluster.ok("put", files + "/", "lab/");
      cluster.awaitCopyOfCatalog();

      restore(cluster, masters);
      upgrade(cluster, masters, storage);

      Cluster.assertStored(cluster.cli(), "lab/", files);
    }
  }

  private static void restore(Cluster cluster, Machines masters) throws Exception {
    Machine restorer = masters.follower();
    for (Machine master : masters.all()) {
      master.kill();
      Homes.delete(master.home().resolve("catalog"));
    }
    for (Machine other : masters.others(restorer)) {
      other.start();
    }
    // It is refused until the others answer.
    Await.until(
        "restored",
        () -> restorer.cli().run("catalog", "restore", "--cluster"),
        result -> result.status() == 0);
    masters.startAll();

    assertThat(cluster.awaitHealth().masters()).hasSize(3);
    assertThat(restorer.node().output()).containsPattern("event=master-leads .*lineage=2");
  }

  private void upgrade(Cluster cluster, Machines masters, Machine storage) throws Exception {
    String next = NextVersion.build(work.resolve("next"));
    ClusterAdmin admin = cluster.client().admin().cluster();
    Machine leader = masters.leader();
    for (Machine machine :
        Stream.concat(Stream.of(storage), masters.others(leader).stream()).toList()) {
      restart(machine, next);
      awaitBack(cluster, machine);
    }
    assertThat(cluster.refused("upgrade", "finish"))
        .contains(leader.id().brief(), "supports format " + NextVersion.FORMAT);

    // A master of the old version can still start, and follow a leader of the new one.
    leader.node().stop();
    cluster.ok("mb", "between");
    leader.start();
    awaitBack(cluster, leader);
    assertThat(leader.node().output()).doesNotContain("event=catalog-entry-failed");

    restart(leader, next);
    awaitBack(cluster, leader);
    Await.until("finished", admin::finishUpgrade, format -> format == NextVersion.FORMAT);

    restart(storage, "");
    storage.node().awaitOutput("the cluster needs format " + NextVersion.FORMAT);
    Await.until("the old version has ended", storage.node()::runs, runs -> !runs);
  }

  private static void restart(Machine machine, String javaOptions) throws Exception {
    machine.node().stop();
    machine.useJavaOptions(javaOptions);
    machine.start();
  }

  private static void awaitBack(Cluster cluster, Machine machine) throws Exception {
    machine.node().awaitOutput("Millrace runs on");
    cluster.await(
        "it has reported, and the masters have all entries",
        status ->
            status.nodes().stream().anyMatch(node -> node.pid() == machine.node().pid())
                && status.masters().stream().allMatch(master -> master.missingEntries() == 0));
    cluster.awaitHealth();
  }
}
