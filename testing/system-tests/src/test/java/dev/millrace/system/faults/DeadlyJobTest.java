package dev.millrace.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A job that ends its node. The home must stay usable, and the job must not end every later node.
@Tag("full")
@Tag("needs:sandbox")
final class DeadlyJobTest {
  private static final int WAIT_SECONDS = 60;
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path temp;

  private Cli cli;

  @BeforeEach
  void store() throws Exception {
    cli = Cli.of(temp.resolve("home"), temp);
    Path file = Files.writeString(temp.resolve("f"), "one\ntwo\n");
    assertThat(cli.run("mb", "lab").status()).isZero();
    assertThat(cli.run("put", file.toString(), "lab/f").status()).isZero();
  }

  @Test
  void aJobInFlightAtTwoAbnormalEndsFailsWithACard() throws Exception {
    String id = dieWithNewJob();
    assertThatTheHomeWorks(id, "accepted");
    dieWith(id);
    assertThatTheHomeWorks(id, "accepted");
    try (UpNode _ = UpNode.start(cli)) {
      assertThat(job(id).path("state").asString()).isEqualTo("failed");
      String shown = cli.run("job", id).out();
      assertThat(shown)
          .contains("failure   job " + id + ": the node ended abnormally twice while")
          .contains("task      0, attempt 2 on node ", "8 B from byte 0")
          .contains("cause     job " + id)
          .contains("millrace retry " + id);
      assertThatTheHomeWorks(id, "failed");
    }
  }

  @Test
  void aCommandThatOnlyLooksRunsNoJob() throws Exception {
    String id = dieWithNewJob();
    Path ledger = cli.home().resolve("plugin-jobs");
    assertThatTheHomeWorks(id, "accepted");
    assertThat(cli.run("job", id).out()).contains("state     accepted");
    assertThat(ledger).as("no job went on").doesNotExist();
    assertThat(cli.run("cancel", id).status()).isZero();
    assertThatTheHomeWorks(id, "cancelled");
    assertThat(cli.run("run", "count", "-l", "mr://lab/f").out()).startsWith("2 ");
  }

  @Test
  void anOrderlyStopIsNone() throws Exception {
    String id = dieWithNewJob();
    for (int i = 0; i < 2; i++) {
      UpNode node = UpNode.start(cli);
      awaitRunning(id);
      assertThat(node.stop()).isZero();
    }
    assertThat(job(id).path("state").asString()).isEqualTo("accepted");
    assertThat(cli.run("cancel", id).status()).isZero();
  }

  private String dieWithNewJob() throws Exception {
    UpNode node = UpNode.start(cli);
    Process run =
        cli.builder(cli.words("run", "--unsandboxed", "--exec", "sleep 1000", "mr://lab/f"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      String id = awaitRunning("");
      kill(node);
      return id;
    } finally {
      run.destroyForcibly();
    }
  }

  private void dieWith(String id) throws Exception {
    UpNode node = UpNode.start(cli);
    awaitRunning(id);
    kill(node);
  }

  private static void kill(UpNode node) throws Exception {
    List<ProcessHandle> children = node.process().descendants().toList();
    node.process().destroyForcibly();
    assertThat(node.process().waitFor(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  /// @param id of the job; empty for the only one
  private String awaitRunning(String id) throws Exception {
    long deadline = Clock.system().nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    while (Clock.system().nanoTime() < deadline) {
      for (JsonNode job : JSON.readTree(cli.run("jobs", "--json").out())) {
        String found = job.path("id").asString();
        if ((id.isEmpty() || id.equals(found)) && job.path("state").asString().equals("running")) {
          return found;
        }
      }
    }
    throw new AssertionError("no job runs");
  }

  private JsonNode job(String id) throws Exception {
    return JSON.readTree(cli.run("job", id, "--json").out());
  }

  private void assertThatTheHomeWorks(String id, String state) throws Exception {
    assertThat(cli.run("ls", "lab").out()).contains("f");
    assertThat(cli.run("get", "lab/f").out()).isEqualTo("one\ntwo\n");
    Cli.Result jobs = cli.run("jobs", "--json");
    assertThat(jobs.status()).isZero();
    assertThat(job(id).path("state").asString()).isEqualTo(state);
  }
}
