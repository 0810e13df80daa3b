package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Builds the container image, and starts the Compose files in `deploy/container` with Podman.
@Tag("release")
@Tag("cluster")
@Tag("needs:curl")
@Tag("needs:dpkg-deb")
@Tag("needs:micromamba")
@Tag("needs:netns")
@Tag("needs:podman")
@Tag("needs:podman-net")
@Tag("needs:python3")
@Tag("needs:root")
@Tag("fetch:compose")
@Tag("fetch:debian")
final class ComposeExamplesTest {
  @TempDir Path work;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void oneNodeKeepsItsFilesAndThreeNodesFormACluster() throws Exception {
    Path packages = work.resolve("packages");
    var packing =
        new ProcessBuilder(Cli.LAUNCHER.resolveSibling("package").toString(), packages.toString());
    var _ = OutsideTools.run(packing, work.resolve("log"));
    List<String> command =
        List.of(
            "/usr/bin/python3",
            OutsideTools.STORIES + "/compose/examples.py",
            packages.toString(),
            OutsideTools.folder("debian").resolve("base.tar").toString(),
            OutsideTools.folder("compose").resolve("conda/bin/docker-compose").toString());

    String output =
        OutsideTools.run(new ProcessBuilder(command).directory(work.toFile()), work.resolve("log"));

    assertThat(output).contains("passed: one-node.yaml", "passed: compose.yaml");
  }
}
