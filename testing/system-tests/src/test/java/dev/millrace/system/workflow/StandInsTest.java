package dev.millrace.system.workflow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.Await;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `millrace workflow` with shell scripts in place of an engine, as an ordinary account. The issue
/// numbers refer to the same failures in other tools.
final class StandInsTest extends AbstractStandInsTest {
  private static final String IN_TERMINAL =
      "import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))";
  private static final int CTRL_C = 3;

  private Process begin(String folder, String script) throws Exception {
    return begin(pc.words(words(folder, script)));
  }

  private Process begin(List<String> command) throws Exception {
    ProcessBuilder builder = pc.builder(command).redirectErrorStream(true);
    builder.environment().putAll(variables());
    return builder.start();
  }

  @Test
  void theFileLimitReachesTheUserEvenIfTheEngineHidesAStepsOutput() throws Exception {
    String script =
        """
        docker run --name many -v "$PWD:/w" -w /w busybox \\
          sh -c 'for i in $(seq 20001); do : > $i; done; sleep 3' 2> "$LOCAL/hidden" || ls
        """;
    Cli.Result result = run("many", script);
    assertThat(ok(result)).isEmpty();
    assertThat(result.err()).containsOnlyOnce("the step 'many' has created more than 20000 files");
    assertThat(work.resolve("hidden")).content().contains("which is the limit for one step");
  }

  /// Outputs that an engine can't see yet are snakemake/snakemake#153.
  @Test
  void theEngineAndItsStepsSeeEachOthersChangesAtOnce() throws Exception {
    String script =
        """
        echo old > changed; echo x > deleted; cat changed deleted > /dev/null
        exec 3> open 4< changed; echo unsaved >&3
        step 'cat open; echo newer > changed; rm deleted; ln -s changed link; exit 3' || echo "$?"
        cat link; cat <&4; ls
        printf 'a\\0b' | step 'tr "\\0" -; echo err >&2' 2>&1 > piped; cat piped
        { step 'seq 100000'; echo after; } > large; tail -2 large
        step 'wc -l' < large
        """;
    assertThat(ok(run("changes", script)))
        .isEqualTo(
            "unsaved\n3\nnewer\nnewer\nchanged\nlink\nopen\nerr\na-b100000\nafter\n100001\n");
  }

  /// A changed time makes Nextflow repeat finished tasks (nextflow-io/nextflow#828).
  @Test
  void pathsAndTimesAreTheSameInTheNextRun() throws Exception {
    String show = "pwd; stat -c '%n %s %y' out out/in out/in/a out/empty";
    String first =
        ok(run("times", "step 'mkdir -p out/in out/empty; touch out/in/a out/in/b'; " + show));
    String change = "; before=$(stat -c %y out/in); step 'rm out/in/a; touch out/in/c'";
    assertThat(ok(run("times", show + change + "; [[ $(stat -c %y out/in) != \"$before\" ]]")))
        .isEqualTo(first);
  }

  @Test
  void localFilesAreSentIfReadOnlyAndOtherwiseRefused() throws Exception {
    String script =
        """
        mkdir "$LOCAL/bin"; echo 'echo one' > "$LOCAL/bin/tool"; chmod +x "$LOCAL/bin/tool"
        ln -s "$LOCAL/bin" linked
        docker run -v "$PWD/linked:/opt/bin:ro" busybox sh -c /opt/bin/tool
        echo 'echo second' > "$LOCAL/bin/tool"
        docker run -v "$LOCAL/bin:/opt/bin:ro" busybox sh -c /opt/bin/tool
        docker run -v "$PWD/linked:/opt/bin" busybox true || echo "$?"
        docker run --gpus all busybox true || echo "$?"
        """;
    Cli.Result result = run("local", script);
    assertThat(ok(result)).isEqualTo("one\nsecond\n125\n125\n");
    assertThat(result.err()).contains("outside the workflow's folder", "can't use GPUs");
  }

  @Test
  void keysAndTokensAreNeverSent() throws Exception {
    String script =
        """
        ln -s "$LOCAL/home" linked; mkdir "$LOCAL/copies"; cp -r "$LOCAL/pc" "$LOCAL/copies"
        for path in "$LOCAL/pc/login" "$PWD/linked/home" "$LOCAL/copies" /proc/self/environ; do
          docker run -v "$path:/in:ro" busybox true || echo "$?"
        done
        """;

    Cli.Result result = run("secrets", script);

    assertThat(ok(result)).isEqualTo("125\n".repeat(4));
    assertThat(result.err()).contains("holds keys or tokens").doesNotContain("sending");
  }

  @Test
  void otherStoredFoldersCanBeReadButNotChanged() throws Exception {
    ok(pc.shell("echo acgt | $MILLRACE put - anna/genomes/human/genome"));
    String script =
        """
        cat ../genomes/human/genome; touch ../genomes/new || echo refused
        docker run -v "$LOCAL/human:/ref" busybox sh -c 'cat /ref/genome; touch /ref/new' || echo refused
        ln -s ../genomes/human/genome link; singularity exec docker://busybox cat link
        """;

    Cli.Result result =
        pc.run(
            variables(),
            "workflow",
            "anna/borrows",
            "--with",
            "anna/genomes",
            "--with",
            work + "/human=anna/genomes/human",
            "--",
            "bash",
            "-c",
            script);

    assertThat(ok(result)).isEqualTo("acgt\nrefused\nacgt\nrefused\nacgt\n");
    assertThat(result.err()).doesNotContain("sending");
    assertThat(
            pc.run(variables(), "workflow", "anna/borrows", "--with=anna/none", "--", "true").err())
        .contains("no files in this folder");
    assertThat(
            pc.run(
                    variables(),
                    "workflow",
                    "anna/borrows",
                    "--with=./in=anna/genomes",
                    "--",
                    "true")
                .err())
        .contains("overlaps another folder");
  }

  /// cwltool hangs if the ID file is missing after a quick step or a refused one
  /// (common-workflow-language/cwltool#1961, #1887 and #2001), and pulls images again if `inspect`
  /// doesn't find them (#1884).
  @Test
  void containersCanBeInspectedAndRemoved() throws Exception {
    String script =
        """
        docker run --rm --cidfile quick busybox true; wc -c < quick
        docker run --cidfile refused --mount "type=bind,source=$PWD/none,target=/in" busybox true || wc -c < refused
        docker run --name first busybox sh -c 'exit 7' || podman inspect -f '{{.State.ExitCode}}' first
        docker run --name first busybox true || echo "$?"
        docker rm first; docker rm first || echo "$?"
        docker image inspect --format '{{.Os}}' docker.io/library/busybox:latest
        docker images busybox --format '{{.Repository}}:{{.Tag}}'
        docker inspect missing || echo "$?"
        """;
    assertThat(ok(run("inspect", script)))
        .isEqualTo("64\n64\n7\n125\nfirst\n1\nlinux\nbusybox:latest\n1\n");
  }

  /// These are the calls of Cromwell's local backend. Its tasks get no resource options.
  @Test
  void cromwellFindsItsImageAndItsContainer() throws Exception {
    String script =
        """
        docker images --digests --format '{{printf "%s\\t%s" .Repository .Tag}}'
        echo '[ "$(ulimit -n)" -gt 1024 ] && exit 4' > script
        docker run --cidfile cid -i --entrypoint sh -v "$PWD:/call:delegated" busybox /call/script < /dev/null || :
        docker wait "$(cat cid)"; docker rm "$(cat cid)" > /dev/null
        docker ps -q -f name=other || echo refused
        """;
    assertThat(ok(run("cromwell", script))).isEqualTo("busybox\tlatest\n4\nrefused\n");
  }

  @Test
  void anUploadIsAnnouncedAndOmitsTheConfigurationOfRepositories() throws Exception {
    String script =
        """
        git=$LOCAL/code/.git; mkdir -p "$git/objects"; echo main > "$git/HEAD"; echo own > "$LOCAL/code/config"
        echo 'url = https://TOKEN@example.invalid/a' | tee "$git/config" > "$git/FETCH_HEAD"
        docker run -v "$LOCAL/code:/code:ro" busybox sh -c 'find /code -type f | sort'
        """;
    Cli.Result result = run("repository", script);
    assertThat(ok(result)).isEqualTo("/code/.git/HEAD\n/code/config\n");
    assertThat(result.err())
        .contains("sending " + work + "/code from this PC to the cluster (2 files");
  }

  /// The first program stands for Nextflow, and the second for an engine that pipx has installed.
  @Test
  @Tag("needs:python3")
  void enginesThatAScriptStartsGetTheirSettings() throws Exception {
    Path tools = Files.createDirectory(work.resolve("engines"));
    Files.writeString(
        tools.resolve("nextflow"),
        "#!/bin/sh\ngrep -c 'scratch = false' \"$2\"; shift $(($# - 1)); echo \"$1\"\n");
    Files.writeString(
        tools.resolve("snakemake"),
        "#!/usr/bin/python3 -E\nimport sys\nprint(any('/workflows/' in folder for folder in sys.path_importer_cache))\n");
    ok(pc.shell("chmod +x engines/*"));
    Map<String, String> variables = new HashMap<>(variables());
    variables.put("PATH", tools + ":" + OutsideTools.offlinePath());
    assertThat(ok(pc.run(variables, words("scripted", "nextflow run; snakemake"))))
        .isEqualTo("1\nrun\nTrue\n");
  }

  /// Killing a wrapper leaves its container running (ReproNim/containers#52), and cwltool has to
  /// call `docker kill` for that reason (common-workflow-language/cwltool#996).
  @Test
  void aStepEndsWithItsStandInOrOnRequest() throws Exception {
    String script =
        """
        begin() {
          exec 3< <(exec docker run --name "$1" busybox sh -c 'echo up >&2; sleep 600' 2>&1)
          pid=$!; read -r _ <&3
        }
        begin killed; kill -KILL "$pid"; docker wait killed
        begin stopped; docker stop stopped; wait "$pid" || echo "$?"
        echo "$MILLRACE_WORKFLOW_RUN"
        """;
    List<String> lines = ok(run("stop", script)).lines().toList();
    assertThat(lines).startsWith("137", "stopped", "143");
    assertThat(ok(pc.run("jobs"))).containsPattern(lines.getLast() + " +succeeded +2/2 .*2 steps");
    assertThat(ok(pc.run("jobs", "--run", lines.getLast())))
        .containsPattern("cancelled .* killed\n.* cancelled .* stopped\n");
  }

  @Test
  void anInterruptCancelsTheStepsAndLetsTheEngineSaveItsState() throws Exception {
    Process workflow =
        begin(
            "interrupt",
            """
            trap 'sleep 3; echo saved > state; exit 1' TERM INT
            step "echo up $MILLRACE_WORKFLOW_RUN >&2; sleep 600" < /dev/null &
            sleep 600 > /dev/null 2>&1 & wait
            """);
    try (BufferedReader output = workflow.inputReader(UTF_8)) {
      String run = awaitStep(output);
      workflow.toHandle().destroy();
      assertThat(workflow.waitFor()).isEqualTo(143);
      assertThat(ok(pc.run("jobs", "--run", run))).contains("cancelled");
      assertThat(ok(pc.run("cat", "anna/interrupt/state"))).isEqualTo("saved\n");
    } finally {
      workflow.destroyForcibly();
    }
  }

  /// The terminal signals the engine itself. The orphans ignore SIGINT, as background processes do.
  @Test
  @Tag("needs:python3")
  void ctrlCOnATerminalAlsoStopsTheEnginesOrphans() throws Exception {
    String script =
        """
        trap 'echo engine > first; exit 1' INT
        mkfifo "$LOCAL/ready"; exec 3<> "$LOCAL/ready"
        ( (trap 'echo orphan > second; exit' TERM; trap '' HUP; echo >&3; while :; do sleep 600 & wait; done) & )
        ( (trap '' HUP TERM; echo >&3; exec sleep 600) & echo $! > "$LOCAL/stubborn")
        read -r _ <&3; read -r _ <&3
        step "echo up $MILLRACE_WORKFLOW_RUN >&2; sleep 600"
        """;
    List<String> command = new ArrayList<>(List.of("python3", "-c", IN_TERMINAL));
    command.addAll(pc.words(words("terminal", script)));
    Process terminal = begin(command);
    try (BufferedReader output = terminal.inputReader(UTF_8)) {
      String run = awaitStep(output);
      terminal.getOutputStream().write(CTRL_C);
      terminal.getOutputStream().flush();
      assertThat(terminal.waitFor()).isEqualTo(130);
      assertThat(ok(pc.run("jobs", "--run", run))).contains("cancelled");
      assertThat(ok(pc.run("cat", "anna/terminal/first"))).isEqualTo("engine\n");
      assertThat(ok(pc.run("cat", "anna/terminal/second"))).isEqualTo("orphan\n");
      awaitExit("stubborn");
    } finally {
      terminal.destroyForcibly();
    }
  }

  /// Waits until the process whose ID is in a file has exited, which leaves it without a command.
  private void awaitExit(String idFile) throws Exception {
    long pid = Long.parseLong(Files.readString(work.resolve(idFile)).strip());
    Await.until(
        "the end of process " + pid,
        () -> ProcessHandle.of(pid).flatMap(process -> process.info().command()),
        Optional::isEmpty);
  }

  /// After a crash, Nextflow's lock keeps the next run from starting (nextflow-io/nextflow#309).
  @Test
  void aCrashLeavesNoMountNoJobAndNoLock() throws Exception {
    Process workflow =
        begin(
            "crash",
            """
            (sleep 600 > /dev/null 2>&1 & echo $! > "$LOCAL/orphan")
            step "echo up $MILLRACE_WORKFLOW_RUN >&2; sleep 600" < /dev/null
            """);
    try (BufferedReader output = workflow.inputReader(UTF_8)) {
      String run = awaitStep(output);
      assertThat(run("crash", "true").err()).contains("already mounted");
      workflow.toHandle().destroyForcibly();
      var _ = output.readAllAsString(); // ends when the engine and the stand-in are gone
      awaitExit("orphan");
      Await.until(
          "the step", () -> ok(pc.run("jobs", "--run", run)), it -> it.contains("cancelled"));
      Await.until(
          "the unmount",
          () -> Files.readString(Path.of("/proc/self/mountinfo")),
          table -> !table.contains(work + "/state"));
      Await.until(
          "the record", () -> ok(pc.run("runs", "show", run)), it -> it.contains("interrupted"));
      assertThat(ok(run("crash", "step 'echo again' < /dev/null"))).isEqualTo("again\n");
    } finally {
      workflow.destroyForcibly();
    }
  }

  /// The script lays out its files as Nextflow does, and deletes a temporary output as Snakemake
  /// does.
  @Test
  void aRunIsRecordedAndItsResultsOutlastTheCleanup() throws Exception {
    String script =
        """
        task=scratch/ab/$(printf %030d 0); mkdir -p "$task" results; : > "$task/.command.run"
        step "seq 1000 > $task/table; seq 9 > temp; exit 1" < /dev/null || touch temp
        ln -s "$PWD/$task/table" results/table; rm temp
        echo "$MILLRACE_WORKFLOW_RUN"; printf '\\033[31mmissing output\\033[0m\\n' >&2; exit 3
        """;
    Cli.Result result = run("recorded", script);
    String run = result.out().strip();
    assertThat(result.status()).as(result.err()).isEqualTo(3);
    assertThat(ok(pc.run("runs", "show", run)))
        .contains("failed, exit status 3", "  missing output\n", "in mr://anna/recorded/results/");

    assertThat(pc.run("runs", "clean", run).err()).contains("--yes");
    assertThat(ok(pc.run("runs", "clean", run, "--yes"))).contains("  temp\n", "deleted 3 files");
    assertThat(ok(pc.run("cat", "anna/recorded/results/table")).lines()).hasSize(1000);
  }

  /// Runs a command with a shell script as `nextflow`, in which `$log` is the value of `-log`.
  private Cli.Result withNextflow(String script, String... words) throws Exception {
    Path tools = Files.createTempDirectory(work, "tools");
    Files.writeString(
        tools.resolve("nextflow"),
        "#!/bin/bash\nwhile [ $1 != -log ]; do shift; done; log=$2\n" + script);
    assertThat(tools.resolve("nextflow").toFile().setExecutable(true)).isTrue();
    Map<String, String> variables = new HashMap<>(variables());
    variables.put("PATH", tools + ":" + OutsideTools.offlinePath());
    return pc.run(variables, words);
  }

  @Test
  void resultsThatArePublishedOnThePcOutlastACrashAndTheCleanup() throws Exception {
    String crash =
        """
        task=$PWD/work/ab/$(printf %030d 0); mkdir -p "$task/dir" "$LOCAL/out"; : > "$task/.command.run"
        echo 1 > "$task/a b"; echo 2 > "$task/dir/c"
        for name in 'a b' dir; do
          echo "TRACE PublishDir - publishing file: $task/$name -[SYMLINK]-> $LOCAL/out/$name" >> "$log"
          ln -s "$task/$name" "$LOCAL/out/"
        done
        until [ "$(ls .linked-from-pc | wc -l)" = 2 ]; do sleep 0.2; done 2> /dev/null
        echo "$MILLRACE_WORKFLOW_RUN" > "$LOCAL/crashed"; sleep 3; kill -9 $PPID
        """;
    withNextflow(crash, "workflow", "anna/outdir", "--", "nextflow", "run");
    String crashed = Files.readString(work.resolve("crashed")).strip();
    Await.until(
        "the end", () -> ok(pc.run("runs", "show", crashed)), it -> it.contains("interrupted"));
    assertThat(ok(pc.run("runs", "clean", crashed, "--yes"))).contains("that links still need");

    ok(withNextflow("ls -a", words("outdir", "nextflow run")));
    assertThat(ok(pc.run("runs", "clean", crashed, "--yes")))
        .doesNotContain("that links still need");
    assertThat(work.resolve("out/a b")).content().isEqualTo("1\n");
    assertThat(work.resolve("out/dir/c")).content().isEqualTo("2\n");
  }

  @Test
  void anEngineInTheBackgroundIsNoSuccess() throws Exception {
    assertThat(withNextflow("", "workflow", "anna/bg", "--", "nextflow", "-bg", "run").err())
        .contains("remove -bg");

    Cli.Result result =
        withNextflow("sleep 600; :", words("bg", "nextflow run > /dev/null 2>&1 &"));
    assertThat(result.status()).isOne();
    assertThat(ok(pc.run("runs", "ls", "anna/bg"))).contains("failed").doesNotContain("succeeded");
  }

  @Test
  @Tag("needs:python3")
  void theLogFilesOfEnginesStayOnThePc() throws Exception {
    String engines =
        """
        echo hidden > "$log"; mkdir -p .snakemake/log; : > "$LOCAL/snakemake.py"
        echo 'import logging, snakemake, sys; logging.basicConfig(filename=sys.argv[1]); logging.error("hidden")' > "$LOCAL/e.py"
        /usr/bin/python3 "$LOCAL/e.py" .snakemake/log/1.log; /usr/bin/python3 "$LOCAL/e.py" own.log
        cat .snakemake/log/1.log
        """;
    assertThat(ok(withNextflow(engines, words("logs", "nextflow run")))).contains("hidden");
    assertThat(pc.run("cat", "anna/logs/.snakemake/log/1.log").out()).doesNotContain("hidden");
    assertThat(ok(pc.run("cat", "anna/logs/own.log"))).contains("hidden");
    assertThat(ok(pc.run("ls", "anna/logs/"))).doesNotContain("nextflow");
  }

  @Test
  void cancellingARunStopsItsEngineBetweenSteps() throws Exception {
    Process workflow = begin("cancel", "echo up $MILLRACE_WORKFLOW_RUN; exec sleep 600");
    try (BufferedReader output = workflow.inputReader(UTF_8)) {
      String run = awaitStep(output);
      Await.until("the log", () -> ok(pc.run("logs", run)), it -> it.startsWith("up "));
      ok(pc.run("cancel", run));
      assertThat(workflow.waitFor()).isEqualTo(143);
      assertThat(ok(pc.run("runs", "ls", "anna/cancel")))
          .containsPattern(run + " +cancel +cancelled");
    } finally {
      workflow.destroyForcibly();
    }
  }

  /// Waits until a step has printed `up RUN`, and returns the run.
  private static String awaitStep(BufferedReader output) {
    return output.lines().filter(it -> it.startsWith("up ")).findFirst().orElseThrow().substring(3);
  }

  @Test
  void theDataOfStepsAndCopiesDoesNotPassThroughThePc() throws Exception {
    String script =
        """
        moved() { awk '/^[rw]char/ { n += $2 } END { print n }' "/proc/$PPID/io"; }
        step 'head -c 300000 /dev/urandom' < /dev/null > warm; cp warm warm-copy
        before=$(moved)
        step 'head -c 50000000 /dev/urandom | tee written' < /dev/null > redirected
        cp redirected copied
        step 'cmp - written && cmp copied written' < redirected
        echo $(($(moved) - before))
        """;
    assertThat(Long.parseLong(ok(run("data", script)).strip())).isLessThan(1_000_000);
  }
}
