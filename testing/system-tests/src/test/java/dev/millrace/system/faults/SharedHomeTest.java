package dev.millrace.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands that use one home at the same time.
@Tag("full")
final class SharedHomeTest {
  @TempDir Path temp;
  private Cli cli = Cli.of(Path.of(""), Path.of(""));

  @BeforeEach
  void makeHome() throws Exception {
    cli = Cli.of(temp.resolve("home"), temp);
    assertThat(cli.run("mb", "lab").status()).isZero();
  }

  /// Starts a command that keeps the home open until its input ends, or until it is killed.
  private Process holder() throws IOException, InterruptedException {
    Process holder = cli.start("put", "-", "lab/slow");
    while (cli.run("--wait", "0", "ls").status() == 0) {
      assertThat(holder.isAlive()).isTrue();
    }
    return holder;
  }

  @Test
  void sixPutsAtOnceAllSucceed() throws Exception {
    Path file = Files.writeString(temp.resolve("f"), "text");
    List<Process> puts = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      puts.add(cli.start("put", file.toString(), "lab/f" + i));
    }
    for (Process put : puts) {
      assertThat(put.waitFor()).as(said(put)).isZero();
    }
    assertThat(cli.run("ls", "lab").out()).contains("f0", "f1", "f2", "f3", "f4", "f5");
  }

  @Test
  void whoDoesNotWaitIsToldWhoHasTheHome() throws Exception {
    Process holder = holder();
    Cli.Result refused = cli.run("ls", "--wait=0");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.errorLine())
        .startsWith("millrace: home " + cli.home() + ": it is in use by process " + holder.pid())
        .contains("(millrace put - lab/slow)")
        .doesNotContain("\n");
    holder.getOutputStream().close();
    assertThat(holder.waitFor()).isZero();
  }

  @Test
  void aKilledHolderFreesTheHome() throws Exception {
    Process holder = holder();
    Process waiter = cli.start("ls", "lab", "--wait", "1h");
    try (BufferedReader said = waiter.errorReader(UTF_8)) {
      assertThat(said.readLine()).contains("process " + holder.pid(), "waiting up to");
      holder.toHandle().destroyForcibly();
      assertThat(waiter.waitFor()).as(said.readLine()).isZero();
    }
  }

  @Test
  void aNodeWaitsForACommandAndThenServesThoseThatWaited() throws Exception {
    Process holder = holder();
    Process up = cli.start("up", "--port", "0");
    try (BufferedReader said = up.errorReader(UTF_8)) {
      assertThat(said.readLine()).contains("process " + holder.pid(), "waiting up to");
      Process waiter = cli.start("put", "-", "lab/waited");
      waiter.getOutputStream().write("waited".getBytes(UTF_8));
      waiter.getOutputStream().close();
      holder.getOutputStream().close();
      assertThat(holder.waitFor()).isZero();
      assertThat(waiter.waitFor()).as(said(waiter)).isZero();
      String line = said.readLine();
      while (!line.startsWith("Millrace runs")) {
        line = said.readLine();
      }

      Cli.Result second = cli.run("up", "--port", "0");
      assertThat(second.status()).isEqualTo(1);
      assertThat(second.errorLine())
          .contains("a node is already running (process " + up.pid())
          .contains(line.substring(line.indexOf("http://")));
      assertThat(cli.run("get", "lab/waited").out()).isEqualTo("waited");
      assertThat(cli.run("nodes").out()).doesNotContain("embedded");
    } finally {
      up.toHandle().destroy();
      up.waitFor();
    }
  }

  @Test
  void aCommandThatComesWhileANodeStopsWaitsForItsEnd() throws Exception {
    try (UpNode node = UpNode.start(cli)) {
      var _ = node.firstRunLink(); // Until then it is busy with its certificate.
      node.process().toHandle().destroy();
      while (Files.exists(cli.home().resolve("node"))) {
        Thread.onSpinWait();
      }
      Cli.Result list = cli.run("ls");
      assertThat(list.status()).as(list.err()).isZero();
      assertThat(list.out()).contains("lab");
      assertThat(node.stop()).isZero();
    }
  }

  private static String said(Process process) throws IOException {
    return new String(process.getErrorStream().readAllBytes(), UTF_8);
  }
}
