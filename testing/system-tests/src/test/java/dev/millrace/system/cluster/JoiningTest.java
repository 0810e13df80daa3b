package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a person types on a second machine, which only stores.
@Tag("slow")
@Tag("cluster")
final class JoiningTest {
  @TempDir Path work;

  private static List<String> up(String... options) {
    List<String> words = new ArrayList<>(List.of("up", "--port", "0"));
    for (String port : List.of("control", "data", "raft")) {
      words.addAll(List.of("--set", "cluster." + port + "-port=0"));
    }
    words.addAll(List.of(options));
    return words;
  }

  @Test
  void aRefusedHomeJoinsLaterAndIsAdministeredWithoutAnApi() throws Exception {
    Cli first = Cli.of(work.resolve("first"), work);
    Cli second = Cli.of(work.resolve("second"), work);
    try (Server founder = new Server("joining-first", first, up("--cluster"))) {
      founder.awaitOutput("listens on");
      String token = first.run("token", "--roles", "storage").out().strip();
      assertThat(
              Cluster.ends(
                  second, 1, up("--join", token, "--roles", "master").toArray(String[]::new)))
          .contains("only for the roles storage");
      assertThat(Cluster.ends(second, 1, "ls")).contains("didn't finish joining a cluster");

      try (Server joiner = new Server("joining-second", second, up("--join", token))) {
        joiner.awaitOutput("event=session-opened");
        String disk = work.resolve("more").toString();
        Cluster.ends(second, 0, "disks", "add", disk);
        assertThat(second.home().resolve("disks")).content().contains(disk);
        String nodes =
            Await.until(
                "the leader knows the disk",
                () -> first.run("nodes", "--json").out(),
                text -> text.contains(disk));
        assertThat(nodes)
            .containsPattern("\"grep\" ?: ?\"\\p{XDigit}{64}\"")
            .containsPattern("\"memory_bytes\" ?: ?[1-9]");
      }
    }
  }
}
