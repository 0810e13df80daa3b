package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All machines of a cluster get other addresses, and follow the steps in docs/cluster.md.
@Tag("full")
@Tag("cluster")
final class NewAddressesTest {
  @TempDir Path work;
  private final List<Server> nodes = new ArrayList<>();

  @AfterEach
  void end() {
    nodes.forEach(Server::close);
  }

  @Test
  void membersFindEachOtherByAToken() throws Exception {
    start("a", "127.0.1.1", "--cluster").awaitOutput("listens on");
    String token = ok("a", "token", "--roles", "master,storage,gateway", "--uses", "2");
    start("b", "127.0.1.2", "--join", token);
    start("c", "127.0.1.3", "--join", token);
    awaitThreeMasters();
    ok("a", "mb", "cold", "--policy", "erasure(2,1)");
    Path files = Homes.sampleFiles(work);
    ok("a", "put", files + "/", "cold/");
    for (Server node : nodes.reversed()) {
      node.stop();
    }

    ok("a", "masters", "recover", "--only-me");
    start("a", "127.0.2.1").awaitOutput("listens on");
    token = ok("a", "token");
    start("b", "127.0.2.2", "--join", token);
    start("c", "127.0.2.3", "--join", token);

    awaitThreeMasters();
    Cluster.assertStored(cli("c"), "cold/", files);
  }

  private void awaitThreeMasters() throws Exception {
    Await.until(
        "three voters",
        () -> cli("a").run("masters").out().lines().filter(row -> row.contains("follower")).count(),
        followers -> followers == 2);
    Await.until(
        "healthy", () -> cli("a").run("health").out(), text -> text.endsWith("\nhealthy\n"));
  }

  private Cli cli(String node) {
    return Cli.of(work.resolve(node), work);
  }

  private String ok(String node, String... words) throws Exception {
    Cli.Result result = cli(node).run(words);
    assertThat(result.status()).as(result.err()).isZero();
    return result.out().strip();
  }

  private Server start(String node, String address, String... options) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of("up", "--port", "0", "--listen", address, "--label", "machine=" + node));
    words.addAll(List.of(options));
    for (String port : List.of("control", "data", "raft")) {
      words.addAll(List.of("--set", "cluster." + port + "-port=0"));
    }
    nodes.add(new Server("moved-" + node + "-" + address, cli(node), words));
    return nodes.getLast();
  }
}
