package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a person types on a second machine, which only stores.
final class JoiningTest {
  @TempDir Path work;

  private final List<SocketChannel> silent = new ArrayList<>();

  @AfterEach
  void hangUp() throws IOException {
    for (SocketChannel connection : silent) {
      connection.close();
    }
  }

  private void besiegeControlPort(Cli node) throws IOException {
    String port = Files.readString(node.home().resolve("cluster/listen")).split(" ", -1)[2];
    for (int i = 0; i < 10_000; i++) {
      silent.add(
          SocketChannel.open(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port))));
    }
  }

  private static List<String> up(String... options) {
    List<String> words = new ArrayList<>(List.of("up", "--port", "0"));
    for (String port : List.of("control", "data", "raft")) {
      words.addAll(List.of("--set", "cluster." + port + "-port=0"));
    }
    words.addAll(List.of(options));
    return words;
  }

  @Test
  void aRefusedHomeJoinsPastSilentConnectionsAndIsAdministeredWithoutAnApi() throws Exception {
    Cli first = Cli.of(work.resolve("first"), work);
    Cli second = Cli.of(work.resolve("second"), work);
    try (Server founder = new Server("joining-first", first, up("--cluster"))) {
      founder.awaitOutput("listens on");
      String token = first.run("token", "--roles", "storage").out().strip();
      assertThat(
              Cluster.ends(
                  second, 1, up("--join", token, "--roles", "master").toArray(String[]::new)))
          .contains("only for the roles storage");
      assertThat(Cluster.ends(second, 1, "ls")).contains("began to enter a cluster");

      besiegeControlPort(first);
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
