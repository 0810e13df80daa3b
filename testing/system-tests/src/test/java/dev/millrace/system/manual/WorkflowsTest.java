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
  private static final String PAGE = "docs/examples/workflows/README.md";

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
            "XDG_STATE_HOME", folder + "/state");
    try (PageCommands reader = new PageCommands(folder)) {
      reader.follow("docs/start-pipeline.md", variables);
    }
  }

  @Test
  @Tag("needs:debian-java")
  @Tag("needs:dpkg-deb")
  @Tag("needs:fuse")
  @Tag("fetch:cwl-wdl")
  @Tag("fetch:nextflow")
  @Tag("fetch:snakemake")
  void stepsWithoutAnImageAreReported() throws Exception {
    String path =
        String.join(
            ":",
            Path.of("../workflows").toAbsolutePath().toString(),
            OutsideTools.offlinePath(),
            OutsideTools.folder("snakemake") + "/venv/bin",
            OutsideTools.folder("cwl-wdl") + "/conda/bin");
    String commands =
        """
        export XDG_CACHE_HOME=$PWD/cache XDG_STATE_HOME=$PWD/state NXF_HOME=$PWD/nxf
        ./millrace up --detach; ./millrace mb lab
        ./millrace put docs/examples/workflows/ lab/
        ./millrace put docs/examples/samples/recordings/ lab/recordings/
        echo '{cwlVersion: v1.2, class: CommandLineTool, baseCommand: date, inputs: [], outputs: []}' |
          ./millrace put - lab/date.cwl
        ./millrace workflow lab --local-rules '*' -- snakemake 2>&1
        ./millrace workflow lab -- nextflow run main.nf 2>&1
        ./millrace workflow lab -- cwltool date.cwl 2>&1
        """;
    try (PageCommands reader = new PageCommands(folder)) {
      Map<String, String> variables =
          Map.of("PATH", path, "NEXTFLOW_LIBRARIES", OutsideTools.classPath("nextflow"));
      assertThat(reader.run(commands, variables))
          .containsSubsequence(
              "no step ran on the cluster, and 3 on this PC",
              "the step 'total' has no container image, so it runs on this PC",
              "no step ran on the cluster, and 3 on this PC",
              "the step 'date' has no container image");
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
  @Tag("needs:fuse")
  void theDeprecationIsShownOnceOnTheTerminalAndNotInAStepsOutput() throws Exception {
    String steps =
        """
        export PATH=$PWD:$PWD/docs/examples/workflows:$PATH
        mkdir task tmp; export TMPDIR=$PWD/tmp; cd task; echo 'echo out; echo err >&2' > .command.sh
        step='millrace-step nextflow .command.sh >> ../streams 2>&1'
        python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' sh -c "$step && $step" < /dev/null
        echo streams:; cat ../streams
        """;
    try (PageCommands reader = new PageCommands(folder)) {
      assertThat(reader.run(steps, Map.of()))
          .containsOnlyOnce("deprecated")
          .containsSubsequence("use 'millrace workflow'", "streams:", "out\nerr\n", "out\nerr\n");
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
