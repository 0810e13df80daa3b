package dev.millrace.cli.workflow;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.task.Resources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The variables and options that make each engine use containers, and size its work by the cluster
/// instead of this PC. Variables are set for all engines, so they also reach one that a script
/// starts. The user's own settings take precedence.
final class EngineSetup {
  /// The folder in the mount in which cwltool's steps work.
  static final String CWL_FOLDER = ".cwltool/";

  /// The private folder in which cwltool's container ID files are written.
  static final String CWL_ID_FOLDER = "cwltool";

  /// Engines submit this many times what the workers can run, so that a step is always waiting when
  /// another one ends.
  private static final int OVERSUBSCRIPTION = 2;

  private final RunSettings run;
  private final StandIns standIns;
  private final Path mount;
  private final int cores;
  private final long memoryBytes;
  private final int largestCores;

  EngineSetup(RunSettings run, StandIns standIns, Path mount) {
    this.run = run;
    this.standIns = standIns;
    this.mount = mount;
    this.cores = run.cluster().cores() * OVERSUBSCRIPTION;
    this.memoryBytes = run.cluster().memoryBytes() * OVERSUBSCRIPTION;
    this.largestCores = Math.max(1, run.cluster().largest().milliCores() / Resources.ONE_CORE);
  }

  /// The engine's environment.
  Map<String, String> variables(Map<String, String> inherited) {
    Map<String, String> all = new HashMap<>(inherited);
    all.merge("PATH", standIns.bin().toString(), (old, first) -> first + ":" + old);
    all.put("MILLRACE_WORKFLOW_RUN", run.id());
    all.put("MILLRACE_WORKFLOW_CORES", Integer.toString(cores));
    all.put("MILLRACE_WORKFLOW_MEMORY", Long.toString(memoryBytes));
    run.defaultImage().ifPresent(image -> all.put("MILLRACE_DEFAULT_IMAGE", image));
    Path hook = standIns.write("python/sitecustomize.py", StandIns.resource("sitecustomize.py"));
    all.merge("PYTHONPATH", hook.resolveSibling("").toString(), (old, first) -> first + ":" + old);
    all.putIfAbsent(
        "BASH_ENV", standIns.write("shell.sh", StandIns.resource("snakemake-shell.sh")).toString());
    addNextflow(all);
    addCwltool(all);
    addMiniwdl(all);
    return all;
  }

  private void addNextflow(Map<String, String> all) {
    all.putIfAbsent("NXF_EXECUTOR_CPUS", Integer.toString(cores));
    all.putIfAbsent("NXF_EXECUTOR_QUEUESIZE", Integer.toString(cores));
    all.putIfAbsent("NXF_EXECUTOR_MEMORY", memoryBytes / ByteUnits.MIB + " MB");
    // The mount stores a file when it is closed, so a crash would lose the record of finished
    // tasks.
    all.putIfAbsent("NXF_CACHE_DIR", standIns.folder().resolveSibling("nextflow").toString());
    // Placeholders must not get into a cache that the real Singularity uses.
    for (String tool : List.of("SINGULARITY", "APPTAINER")) {
      all.put("NXF_" + tool + "_CACHEDIR", mount.resolve(".singularity").toString());
      all.remove("NXF_" + tool + "_LIBRARYDIR");
    }
  }

  private void addCwltool(Map<String, String> all) {
    Path ids = standIns.write(CWL_ID_FOLDER + "/.keep", "").resolveSibling("");
    String options =
        "--parallel --strict-cpu-limit --strict-memory-limit --tmpdir-prefix=%s/%s --cidfile-dir=%s%s"
            .formatted(
                mount,
                CWL_FOLDER,
                ids,
                run.defaultImage().map(image -> " --default-container=" + image).orElse(""));
    all.merge("CWLTOOL_OPTIONS", options, (old, first) -> first + " " + old);
    all.remove("CWL_SINGULARITY_CACHE");
  }

  private void addMiniwdl(Map<String, String> all) {
    all.put("MINIWDL__SCHEDULER__CONTAINER_BACKEND", "podman");
    all.put("MINIWDL__PODMAN__EXE", "[\"podman\"]");
    all.put("MINIWDL__FILE_IO__CHOWN", "false");
    all.putIfAbsent("MINIWDL__TASK_RUNTIME__CPU_MAX", Integer.toString(largestCores));
    all.putIfAbsent(
        "MINIWDL__TASK_RUNTIME__MEMORY_MAX", Long.toString(run.cluster().largest().memoryBytes()));
    all.putIfAbsent("MINIWDL__TASK_RUNTIME__MEMORY_LIMIT_MULTIPLIER", "1");
    run.defaultImage()
        .ifPresent(image ->
            all.put(
                "MINIWDL__TASK_RUNTIME__DEFAULTS", DockerCommands.json(Map.of("docker", image))));
  }

  /// The engine's command line, with the options that have no variable.
  List<String> command(List<String> typed) {
    List<String> command = new ArrayList<>(typed);
    switch (run.engine()) {
      case NEXTFLOW -> command.addAll(1, List.of("-c", nextflowConfig().toString()));
      case SNAKEMAKE -> addSnakemake(command);
      case CWLTOOL -> {
        // For a checksum, cwltool would download every output.
        if (!has(typed, "--compute-checksum|--provenance")) {
          command.add(1, "--no-compute-checksum");
        }
      }
      case MINIWDL, OTHER -> {}
    }
    return command;
  }

  /// Before Java 21, Nextflow runs only `poolSize` local tasks at once.
  private Path nextflowConfig() {
    String config = "poolSize = %d\nprocess.scratch = false\n".formatted(cores + 1);
    Optional<String> containers =
        run.defaultImage()
            .map(image ->
                """
                process.container = '%s'
                docker.enabled = true
                podman.enabled = false
                singularity.enabled = false
                apptainer.enabled = false
                """
                    .formatted(image));
    return standIns.write("nextflow.config", config + containers.orElse(""));
  }

  private void addSnakemake(List<String> command) {
    for (int i = 1; i < command.size(); i++) {
      String word = command.get(i);
      if (word.equals("all") && command.get(i - 1).matches("-[a-z]*[cj]|--cores|--jobs")) {
        command.set(i, Integer.toString(cores));
      } else if (word.matches("(-[cj]|--cores=|--jobs=)all")) {
        command.set(i, word.replaceFirst("all$", Integer.toString(cores)));
      }
    }
    if (!has(command, "-[a-z]*[cj]\\d*|--cores|--jobs")) {
      command.add(1, "--cores=" + cores);
    }
    command.addAll(1, List.of("--use-singularity", "--max-threads=" + largestCores));
  }

  private static boolean has(List<String> command, String options) {
    return command.stream().anyMatch(word -> word.matches("(?s)(" + options + ")(=.*)?"));
  }
}
