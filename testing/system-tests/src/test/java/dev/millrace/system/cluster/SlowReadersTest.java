package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Readers that pause after their first bytes get the whole file, although it is destroyed and the
/// collector of garbage passes by.
@Tag("full")
@Tag("needs:curl")
@Tag("needs:fuse")
@Tag("cluster")
@Tag("optimized")
final class SlowReadersTest {
  /// More than pipes, sockets and reading ahead can hold. A pause waits for the file `go`.
  private static final String READERS =
      """
      set -e
      head -c 64000000 /dev/urandom > big && head -c 1000000 big > marker
      $MILLRACE mb lab
      for name in gateway plan link mount; do $MILLRACE put big lab/$name; done
      $MILLRACE put marker lab/marker
      link=$($MILLRACE share lab/link | grep -o 'http://[^ ]*')
      mkdir m && { $MILLRACE mount lab m > mounted & }
      until [ -s mounted ]; do sleep 0.2; done
      slowly() {
        { dd bs=1000 count=1 status=none && : > $1.begun
          until [ -e go ]; do sleep 0.2; dd bs=10000 count=1 status=none; done && cat; } > $1.got
      }
      MILLRACE_DIRECT=never $MILLRACE cat lab/gateway | slowly gateway & readers=$!
      MILLRACE_DIRECT=always $MILLRACE cat lab/plan | slowly plan & readers="$readers $!"
      curl -sS "$link" | slowly link & readers="$readers $!"
      slowly mount < m/mount & readers="$readers $!"
      for name in gateway plan link mount; do until [ -e $name.begun ]; do sleep 0.2; done; done
      : > begun
      wait $readers
      fusermount3 -u m
      for name in gateway plan link mount; do cmp big $name.got; done
      """;

  @TempDir Path work;
  private Cli cli;

  @BeforeEach
  void makeCli() {
    cli = Cli.of(work.resolve("home"), work);
  }

  @AfterEach
  void unmount() throws Exception {
    cli.shell("fusermount3 -uzq m");
  }

  @Test
  void onOneMachine() throws Exception {
    try (UpNode _ = UpNode.start(cli.withShortGrace())) {
      readersFinish();
    }
  }

  @Test
  void inACluster() throws Exception {
    try (Server local =
            new Server("slow", cli.withShortGrace(), List.of("local", "3", "--restart", "never"));
        Cluster _ = Cluster.ofLocal(local, cli)) {
      readersFinish();
      local.stop();
    }
  }

  private void readersFinish() throws Exception {
    Path said = work.resolve("said");
    ProcessBuilder script = cli.builder(List.of("bash", "-c", READERS));
    script.environment().put("MILLRACE", cli.launcher().toString());
    Process readers = script.redirectErrorStream(true).redirectOutput(said.toFile()).start();
    try {
      Await.until(
          "readers", () -> Files.exists(work.resolve("begun")) || !readers.isAlive(), it -> it);
      assertThat(readers.isAlive()).as(Files.readString(said)).isTrue();
      long before = storedBytes();
      Cluster.ends(cli, 0, "rm", "--recursive", "--versions", "lab", "--exclude", "marker");
      Cluster.ends(cli, 0, "rm", "--recursive", "--versions", "lab");

      long after =
          Await.until("the marker is freed", this::storedBytes, bytes -> bytes < before - 500_000);
      assertThat(before - after).isLessThan(8_000_000);
      Files.createFile(work.resolve("go"));
      assertThat(readers.waitFor()).as(Files.readString(said)).isZero();
      Await.until("the streams are freed", this::storedBytes, bytes -> bytes < after - 100_000_000);
    } finally {
      readers.descendants().forEach(ProcessHandle::destroyForcibly);
      readers.destroyForcibly();
    }
  }

  private long storedBytes() throws Exception {
    JsonNode nodes = new ObjectMapper().readTree(cli.run("nodes", "--json").out());
    return nodes.findValues("stored_bytes").stream().mapToLong(JsonNode::asLong).sum();
  }
}
