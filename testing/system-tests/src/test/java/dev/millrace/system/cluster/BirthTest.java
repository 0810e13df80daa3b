package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Waits;
import dev.millrace.home.GatewayList;
import dev.millrace.system.process.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A home with files becomes the first node of a cluster, and is killed at each step of that.
@Tag("full")
final class BirthTest {
  static final List<String> FOUND =
      List.of(
          "up",
          "--cluster",
          "--port",
          "0",
          "--set",
          "cluster.control-port=0",
          "--set",
          "cluster.data-port=0",
          "--set",
          "cluster.raft-port=0");

  @TempDir Path work;

  @Test
  void theSameCommandGoesOnAfterEachKillAndTheHomeIsNeverOpenedAloneAgain() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    Path files = Homes.sampleFiles(work);
    Cluster.ends(cli, 0, "mb", "lab");
    Cluster.ends(cli, 0, "put", files + "/", "lab/");
    assertThat(Cluster.ends(cli, 1, "up", "--join", "mrj1:x")).contains("already contains a store");
    assertThat(Cluster.ends(cli, 1, "up", "--cluster", "--roles", "storage"))
        .contains("needs the roles");

    for (String step : List.of("cluster/node-keys", "cluster/map", "cluster/founding", "token")) {
      try (Server node = new Server("birth", cli, FOUND)) {
        while (node.runs()
            && !Files.exists(cli.home().resolve(step))
            && !node.output().contains("listens on")) {
          Waits.pause("birth", Duration.ofMillis(1));
        }
        assertThat(node.runs()).as(node.output()).isTrue();
      }
    }

    try (Server node = new Server("birth", cli, FOUND)) {
      node.awaitOutput("listens on");
      Cluster.assertStored(cli, "lab/", files);
      assertThat(Cluster.ends(cli, 0, "ls")).contains("auto");
      node.stop();
    }
    assertThat(Cluster.ends(cli, 1, "catalog", "rebuild", "--force")).contains("part of a cluster");
    Files.delete(cli.home().resolve(GatewayList.NAME));
    assertThat(Cluster.ends(cli, 1, "ls")).contains("part of a cluster", "millrace up");
  }
}
