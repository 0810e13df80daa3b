package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.client.api.JsonObject;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The examples in C and Python, with libzmq, at a cluster of one node. The test mostly waits, so
/// it runs beside the others.
@Tag("full")
@Tag("needs:gcc")
@Tag("needs:python3")
@Tag("needs:zeromq")
final class ForeignProgramsTest {
  private static final Path EXAMPLES =
      Path.of("../..", "docs", "examples", "zeromq").toAbsolutePath().normalize();

  /// Debian's own, which has its pyzmq.
  private static final String PYTHON = "/usr/bin/python3 -B examples/";

  /// Some versions of libzmq cut a JeroMQ peer off after 30 s.
  private static final Duration CONNECTED = Duration.ofSeconds(61);

  private final Cli cli;
  private final List<Process> workers = new ArrayList<>();

  ForeignProgramsTest(@TempDir Path work) {
    cli = Cli.of(work.resolve("home"), work);
  }

  @AfterEach
  void stopWorkers() {
    workers.forEach(worker -> worker.destroyForcibly().onExit().join());
  }

  @Test
  void clientsAndWorkersGoOnForMoreThanAMinuteAndAfterARestart() throws Exception {
    Files.createSymbolicLink(cli.work().resolve("examples"), EXAMPLES);
    shell(
        """
        for name in client worker; do
          gcc -Wall -Wextra -Werror -o $name examples/$name.c examples/connection.c -lzmq -lcjson
        done
        seq -f 'line %.0f' 300000 > large
        echo one line > small
        touch empty
        """);
    try (Server node = new Server("foreign", cli, BirthTest.FOUND)) {
      node.awaitOutput("listens on");
      shell(
          """
          "$MILLRACE" mb lab
          "$MILLRACE" clients add files --rights read,write > files.key
          "$MILLRACE" clients add upper --rights work > upper.key
          "$MILLRACE" clients add suffix --rights work > suffix.key
          """);
      start("./worker upper.key");
      start(PYTHON + "worker.py suffix.key");
      List<String> first = awaitWorkers(2);
      long startNanos = Clock.system().nanoTime();
      storeAndFetch("./client", PYTHON + "client.py");
      runJobs();
      assertThat(cli.shell("./client upper.key fetch lab small").err())
          .contains("doesn't have the 'read' permission");
      assertThat(Cluster.ends(cli, 1, "run", "suffix", "mr://lab/small"))
          .contains("--text is missing");
      Await.until(
          "a minute", () -> Await.millisSince(startNanos), millis -> millis > CONNECTED.toMillis());
      assertThat(awaitWorkers(2)).as("the same connections").isEqualTo(first);
    }
    try (Server node = new Server("foreign", cli, BirthTest.FOUND)) {
      node.awaitOutput("listens on");
      awaitWorkers(2);
      storeAndFetch(PYTHON + "client.py", "./client");
      runJobs();

      String key = JsonObject.parse(Files.readAllBytes(cli.work().resolve("upper.key"))).text("id");
      Cluster.ends(cli, 0, "clients", "revoke", key);
      Await.until("the revoked worker ends", workers.getFirst()::isAlive, alive -> !alive);
      awaitWorkers(1);
      node.stop();
      assertThat(node.output()).doesNotContain(" ERROR ");
    }
  }

  private void shell(String script) throws Exception {
    Cli.Result result = cli.shell("set -e\n" + script);
    assertThat(result.status()).as("%s: %s", script, result).isZero();
  }

  private void start(String command) throws IOException {
    workers.add(
        cli.builder(List.of("bash", "-c", "exec " + command))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }

  /// The ids of the foreign workers, when the balancer knows their programs, too.
  private List<String> awaitWorkers(int count) throws Exception {
    List<String> rows =
        Await.until(
            count + " foreign workers",
            () ->
                cli.run("nodes")
                    .out()
                    .lines()
                    .filter(row -> row.contains("worker,foreign"))
                    .toList(),
            found -> found.size() == count);
    for (String row : rows) {
      String program = row.contains("upper") ? "upper" : "suffix";
      Await.until(
          program + " is known", () -> cli.run("help", program), help -> help.status() == 0);
    }
    return rows.stream().map(row -> row.substring(0, row.indexOf(' '))).toList();
  }

  private void storeAndFetch(String storing, String fetching) throws Exception {
    shell(
        """
        for file in empty large small; do
          %s files.key store lab $file < $file
          %s files.key fetch lab $file | cmp - $file
        done
        """
            .formatted(storing, fetching));
  }

  private void runJobs() throws Exception {
    shell(
        """
        "$MILLRACE" run upper mr://lab/ --fresh | cmp - <(cat large small | tr a-z A-Z)
        "$MILLRACE" run suffix --text ';' mr://lab/ --fresh | cmp - <(sed 's/$/;/' large small)
        """);
  }
}
