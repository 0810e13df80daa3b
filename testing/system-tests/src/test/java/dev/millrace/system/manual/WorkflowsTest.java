package dev.millrace.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.s3.OutsideTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The recipes for `millrace-step` and the pipeline tutorial, with the real engines.
@Tag("release")
@Tag("needs:sandbox")
@Tag("needs:python3")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class WorkflowsTest {
  private static final String PAGE = "docs/workflow-step.md";

  @TempDir Path folder;

  /// Runs the page's first block and then one recipe, whose output must be as the page shows it.
  private void follow(int recipe, String preparation, Map<String, String> variables)
      throws Exception {
    List<String> commands = PageCommands.blocks(PAGE, "sh");
    try (PageCommands reader = new PageCommands(folder)) {
      String all =
          "./millrace up --detach\n" + preparation + commands.getFirst() + commands.get(1 + recipe);
      assertThat(reader.run(all, variables))
          .contains(PageCommands.blocks(PAGE, "text").get(recipe));
    }
  }

  @Test
  @Tag("needs:dpkg-deb")
  @Tag("fetch:snakemake")
  void snakemakeRunsItsStepsAsJobs() throws Exception {
    Path venv = OutsideTools.folder("snakemake").resolve("venv");
    follow(
        0,
        "./millrace environments add lab \"$VENV\"\nexport PATH=$VENV/bin:$PATH XDG_CACHE_HOME=$PWD/cache\n",
        Map.of("VENV", venv.toString()));
  }

  @Test
  @Tag("needs:dpkg-deb")
  @Tag("needs:fuse")
  @Tag("needs:procps")
  @Tag("fetch:snakemake")
  void theTutorialRunsAnUnchangedPipeline() throws Exception {
    Map<String, String> variables =
        Map.of(
            "PATH",
                OutsideTools.offlinePath() + ":" + OutsideTools.folder("snakemake") + "/venv/bin",
            "XDG_CACHE_HOME", folder + "/cache",
            "XDG_STATE_HOME", folder + "/state",
            "MAKE_IMAGE", Path.of("../workflows/make-image").toAbsolutePath().toString());
    try (PageCommands reader = new PageCommands(folder)) {
      // With an image stored under the tutorial's reference, nothing is pulled.
      reader.run(
          """
          "$MAKE_IMAGE" image.tar
          ./millrace environments add debian image.tar --reference debian:stable-slim
          """,
          variables);
      reader.follow("docs/start-pipeline.md", variables);
    }
  }

  @Test
  void aStepThatFailsBringsBackItsStatusAndItsLog() throws Exception {
    String step =
        """
        export PATH=$PWD:$PWD/docs/examples/workflows:$PATH
        mkdir task; cd task; echo 'echo broken >&2; exit 3' > .command.sh
        millrace-step nextflow .command.sh 2>&1 || echo "status $?"
        """;
    try (PageCommands reader = new PageCommands(folder)) {
      assertThat(reader.run(step, Map.of())).endsWith("broken\nstatus 3\n");
    }
  }

  @Test
  @Tag("needs:debian-java")
  @Tag("fetch:nextflow")
  void nextflowRunsItsStepsAsJobs() throws Exception {
    Path launcher = Path.of("../workflows/nextflow").toAbsolutePath();
    Files.writeString(
        folder.resolve("nextflow"), "#!/bin/sh\nexec '%s' -quiet \"$@\"\n".formatted(launcher));
    follow(
        1,
        "chmod +x nextflow\nexport NXF_HOME=$PWD/nxf\n",
        Map.of("NEXTFLOW_LIBRARIES", OutsideTools.classPath("nextflow")));
  }
}
