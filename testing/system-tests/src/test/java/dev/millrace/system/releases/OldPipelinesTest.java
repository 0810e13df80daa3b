package dev.millrace.system.releases;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pipelines that the last release has started survive an upgrade. Both engines run the same five
/// steps from `testing/workflows/upgrade`. Each step records when it ran, and the step `finish`
/// joins those records. If other steps are repeated than these tests expect, the changelog's
/// upgrade notes must say so.
@Tag("release")
@Tag("fetch:last-release")
@Tag("fetch:nextflow")
@Tag("fetch:snakemake")
@Tag("needs:debian-java")
@Tag("needs:dpkg-deb")
@Tag("needs:fuse")
@Tag("needs:procps")
@Tag("needs:sandbox")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class OldPipelinesTest {
  private static final Path WORKFLOWS = Path.of("../workflows").toAbsolutePath().normalize();
  private static final String NEXTFLOW = "$MILLRACE workflow lab/nextflow -- nextflow run main.nf";
  private static final String SNAKEMAKE = "$MILLRACE workflow lab/snakemake -- snakemake";

  /// So long that a step which pauses continues only when the test stops its `sleep` process.
  private static final int PAUSE_SECONDS = 3600;

  @TempDir Path work;
  private UpgradableServer server;
  private Map<String, String> variables;

  @BeforeEach
  void startLastRelease() throws Exception {
    server = new UpgradableServer(work);
    server.logIn();
    String snakemake = OutsideTools.folder("snakemake") + "/venv/bin";
    variables =
        Map.of(
            "PATH", String.join(":", WORKFLOWS.toString(), OutsideTools.offlinePath(), snakemake),
            "HOME", work.toString(),
            "XDG_STATE_HOME", work + "/state",
            "WORKFLOWS", WORKFLOWS.toString(),
            "NEXTFLOW_LIBRARIES", OutsideTools.classPath("nextflow"));
    succeeds(
        server.oldPc(),
        """
        make-image tools.tar
        $MILLRACE environments add tools tools.tar
        cp -r "$WORKFLOWS/upgrade" in
        mkdir -p in/folder/inner
        echo text | tee in/file in/folder/inner/file
        for engine in nextflow snakemake; do $MILLRACE put in/ lab/$engine/; done
        """);
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  /// The last release's node is killed. If it were stopped, it could send the pipeline an error
  /// that fails the running step, as the upgrade notes warn.
  @ParameterizedTest
  @ValueSource(strings = {"nextflow", "snakemake"})
  void aRunningPipelineFinishesWhileItsServerIsUpgraded(String engine) throws Exception {
    Path log = Server.logs().resolve("old-" + engine + ".log");
    String command =
        engine.equals("nextflow") ? NEXTFLOW + " --pause " : SNAKEMAKE + " --config pause=";
    var pipeline =
        new FutureTask<>(() -> run(server.oldPc(), command + PAUSE_SECONDS + " &> '" + log + "'"));
    Thread.ofPlatform().start(pipeline);
    try {
      var _ = awaitPause(pipeline, log);
      server.kill();
      long killedMillis = Clock.system().currentMillis();
      server.startUpgraded();
      awaitPause(pipeline, log).destroy();

      assertThat(pipeline.get().status()).as("see %s", log).isZero();
      assertThat(stepsAfter(killedMillis, engine)).containsExactly("finish");
    } finally {
      pipeline.cancel(true);
    }
  }

  @Test
  void unfinishedPipelinesResume() throws Exception {
    fails(server.oldPc(), NEXTFLOW + " --status 42");
    fails(server.oldPc(), SNAKEMAKE + " --config status=42");
    server.stop();
    long stoppedMillis = Clock.system().currentMillis();
    server.startUpgraded();

    succeeds(server.upgradedPc(), NEXTFLOW + " -resume");
    succeeds(server.upgradedPc(), SNAKEMAKE);

    assertThat(
            Map.of(
                "nextflow", stepsAfter(stoppedMillis, "nextflow"),
                "snakemake", stepsAfter(stoppedMillis, "snakemake")))
        .isEqualTo(
            Map.of(
                "nextflow", List.of("finish"),
                "snakemake", List.of("finish")));
  }

  /// Waits until the pipeline's last step pauses, and returns its `sleep` process.
  private static ProcessHandle awaitPause(Future<?> pipeline, Path log) throws Exception {
    return Await.until(
            "the pause in " + log,
            () -> {
              assertThat(pipeline.isDone()).as("the pipeline has ended: see %s", log).isFalse();
              return ProcessHandle.current()
                  .descendants()
                  .filter(
                      it -> it.info().commandLine().orElse("").endsWith("sleep " + PAUSE_SECONDS))
                  .findFirst();
            },
            Optional::isPresent)
        .orElseThrow();
  }

  /// Returns the sorted names of the steps that wrote their record after a moment.
  private List<String> stepsAfter(long millis, String engine) throws Exception {
    Map<String, Long> ranMillis =
        server
            .admin()
            .run("cat", "lab/" + engine + "/results/times")
            .out()
            .lines()
            .map(line -> line.split(" ", 2))
            .collect(toMap(words -> words[0], words -> Long.parseLong(words[1])));
    assertThat(ranMillis)
        .containsOnlyKeys("read_file", "read_folder", "write_folder", "read_output", "finish");
    return ranMillis.entrySet().stream()
        .filter(it -> it.getValue() > millis)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private void succeeds(Cli pc, String script) throws Exception {
    assertThat(run(pc, script).status()).as(script).isZero();
  }

  private void fails(Cli pc, String script) throws Exception {
    Cli.Result result = run(pc, script);
    assertThat(result.status()).as(script).isNotZero();
    assertThat(result.out()).contains("stopping with status 42");
  }

  private Cli.Result run(Cli pc, String script) throws Exception {
    Cli.Result result = pc.shell(variables, "set -e; exec 2>&1\n" + script);
    System.out.println(script + "\n" + result.out());
    return result;
  }
}
