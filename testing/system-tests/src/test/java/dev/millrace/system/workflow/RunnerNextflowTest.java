package dev.millrace.system.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.Await;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A runner whose command is Nextflow itself, so that the runner must add `-resume`.
@Tag("release")
@Tag("fetch:nextflow")
@Tag("needs:debian-java")
@Tag("needs:fuse")
@Tag("needs:procps")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RunnerNextflowTest {
  private static final Duration RUN_TIMEOUT = Duration.ofMinutes(5);

  /// Each task notes its start in `$HOME/starts`. The second then waits for `$HOME/go`.
  private static final String PIPELINE =
      """
      process first {
        input: path reads
        output: path 'lower.txt'
        script: "echo first >> \\$HOME/starts; tr A-Z a-z < $reads > lower.txt"
      }

      process second {
        publishDir 'results', mode: 'copy'
        input: path lower
        output: path 'out.txt'
        script: "echo second >> \\$HOME/starts; until [ -e \\$HOME/go ]; do sleep 1; done; cat $lower > out.txt"
      }

      workflow {
        second(first(file('input/a.fq')))
      }
      """;

  @TempDir Path work;
  private final List<Process> runners = new ArrayList<>();

  @Test
  void aKilledRunIsResumedWithoutRepeatingItsFinishedTask() throws Exception {
    Files.writeString(work.resolve("main.nf"), PIPELINE);
    Path starts = Files.createFile(work.resolve("starts"));
    Cli server = Cli.of(work.resolve("home"), work);
    try (var node = UpNode.start(server)) {
      try {
        prepare(server, node.firstRunLink());
        Process runner = startRunner();
        Await.until(
            "the second task", RUN_TIMEOUT, () -> Files.readAllLines(starts), it -> it.size() == 2);
        List<ProcessHandle> engine = runner.descendants().toList();
        runner.destroyForcibly().waitFor();
        Files.createFile(work.resolve("go"));
        Await.until(
            "the engine's exit",
            RUN_TIMEOUT,
            () -> engine.stream().filter(it -> it.info().command().isPresent()).toList(),
            List::isEmpty);

        startRunner();

        assertThat(
                Await.until(
                    "the resumed run",
                    RUN_TIMEOUT,
                    () -> server.run("runs").out(),
                    it -> it.contains("succeeded") || it.contains("failed")))
            .containsSubsequence("succeeded", "interrupted");
        assertThat(Files.readAllLines(starts)).containsExactly("first", "second", "second");
        String folder = server.run("runs").out().replaceFirst("(?s).*(mr://\\S+).*", "$1");
        assertThat(server.run("cat", folder + "results/out.txt").out()).isEqualTo("acgt\n");
      } finally {
        for (Process runner : runners) {
          runner.destroy();
          runner.waitFor();
        }
      }
    }
  }

  private static void prepare(Cli server, URI address) throws Exception {
    Cli.Result result =
        server.shell(
            """
            set -e
            $MILLRACE mb lab
            echo long-password | $MILLRACE users add robot --commands yes --password-stdin
            $MILLRACE users grant robot lab read,write,delete
            echo long-password | $MILLRACE --home robot login %s://%s --user robot --password-stdin
            echo ACGT | $MILLRACE put - lab/runs/run1/a.fq
            echo | $MILLRACE put - lab/runs/run1/done
            """
                .formatted(address.getScheme(), address.getAuthority()));
    assertThat(result.status()).as(result.err()).isZero();
  }

  private Process startRunner() throws Exception {
    Cli robot = Cli.of(work.resolve("robot"), work);
    String command =
        "workflow --watch lab/runs/*/done lab/qc --settle 2s --existing run -- nextflow run "
            + work.resolve("main.nf");
    ProcessBuilder builder = robot.builder(robot.words(command.split(" ", -1)));
    String path =
        Cli.LAUNCHER.resolveSibling("testing/workflows") + ":" + OutsideTools.offlinePath();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                path,
                "HOME",
                work.toString(),
                "XDG_STATE_HOME",
                work + "/state",
                "NEXTFLOW_LIBRARIES",
                OutsideTools.classPath("nextflow")));
    Path log = Server.logs().resolve("nextflow-runner-" + runners.size() + ".log");
    runners.add(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
    return runners.getLast();
  }
}
