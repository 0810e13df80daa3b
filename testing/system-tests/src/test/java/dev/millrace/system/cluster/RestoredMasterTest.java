package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.LoopDisk;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup of a master's home is put back in place, and its vote makes the cluster lose files.
@Tag("full")
@Tag("needs:rsync")
@Tag("cluster")
final class RestoredMasterTest {
  @TempDir Path work;
  private final Map<String, Server> nodes = new HashMap<>();

  @AfterEach
  void end() {
    nodes.values().forEach(Server::close);
  }

  @Test
  void healthReportsTheLossAndItsRemedyGetsTheFilesBack() throws Exception {
    start("a", "--cluster");
    awaitRunning("a");
    String token = ok("a", "token", "--roles", "master,storage,gateway", "--uses", "2").strip();
    start("b", "--join", token);
    start("c", "--join", token);
    awaitRunning("b", "c");
    Await.until(
        "three voters",
        () -> cli("a").run("masters").out().lines().filter(row -> row.contains("follower")).count(),
        followers -> followers == 2);
    Await.until("healthy", () -> health("a"), text -> text.endsWith("\nhealthy\n"));
    ok("a", "mb", "lab");
    Path files = Homes.sampleFiles(work);
    node("c").signal("STOP"); // so that no file vanishes during the copy
    LoopDisk.run("rsync", "-a", work + "/c/", work + "/backup/");
    node("c").signal("CONT");

    node("b").stop();
    ok("a", "put", files + "/", "lab/lost/");
    ok("a", "mb", "mark"); // A follower learns of a commit with the next entry at the latest.
    node("a").close();
    node("c").close();
    LoopDisk.run("rsync", "-a", "--inplace", "--delete", work + "/backup/", work + "/c/");
    start("b");
    start("c");
    awaitRunning("b", "c");
    Files.writeString(work.resolve("later"), "x".repeat(100_000));
    Await.until(
        "a put", () -> cli("b").run("put", "later", "lab/later").status(), status -> status == 0);
    start("a");

    String report =
        Await.until("the report", () -> health("b"), text -> text.contains("3 of 3 lost files"));
    assertThat(report).contains("has lost acknowledged changes").endsWith("not healthy\n");
    Matcher remedy =
        Pattern.compile("'millrace (cp [^']+)'.* delete (\\S+) on that master").matcher(report);
    assertThat(remedy.find()).as(report).isTrue();
    ok("b", remedy.group(1).replace("BUCKET", "lab").split(" ", -1));
    Cluster.assertStored(cli("b"), "lab/lost/", files);
    assertThat(ok("b", "cat", "lab/later")).hasSize(100_000);
    Homes.delete(Path.of(remedy.group(2)));
    Await.until("healthy", () -> health("b"), text -> text.endsWith("\nhealthy\n"));
  }

  private Server node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private Cli cli(String node) {
    return Cli.of(work.resolve(node), work);
  }

  private String ok(String node, String... words) throws Exception {
    Cli.Result result = cli(node).run(words);
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private String health(String node) throws Exception {
    return cli(node).run("health").out();
  }

  private void start(String node, String... options) throws Exception {
    List<String> words =
        new ArrayList<>(List.of("up", "--port", "0", "--label", "machine=" + node));
    words.addAll(List.of(options));
    for (String port : List.of("control", "data", "raft")) {
      words.addAll(List.of("--set", "cluster." + port + "-port=0"));
    }
    nodes.put(node, new Server("restored-" + node, cli(node), words));
  }

  private void awaitRunning(String... names) throws Exception {
    for (String name : names) {
      node(name).awaitOutput("listens on");
    }
  }
}
