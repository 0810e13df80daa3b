package dev.millrace.workflow;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ShellWords;
import dev.millrace.model.task.Resources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Builds the environment variables and options for a workflow engine, such as Nextflow. They make
/// the engine use containers, and size its work by the cluster instead of this PC. The variables of
/// all supported engines are always set, so they also reach an engine that a script starts. The
/// user's own resource limits take precedence, but some other settings are overridden, such as the
/// container backend and the image cache.
///
/// The engine works in a stored folder that is mounted on this PC (the *mount*), and each container
/// that it starts runs as a job (a *step*). The helper files written here go into the run's private
/// folder, next to the *stand-ins*: the scripts that replace `docker` and similar tools.
final class EngineSetup {
  /// The variable that holds the run's ID.
  static final String RUN_VARIABLE = "MILLRACE_WORKFLOW_RUN";

  /// Marks the default image in Nextflow's configuration. It looks like a registry, so Nextflow
  /// doesn't put the pipeline's `docker.registry` in front of the image's name.
  static final String DEFAULT_IMAGE_PREFIX = "millrace.default/";

  /// The folder in the mount in which cwltool's steps work.
  static final String CWL_FOLDER = ".cwltool/";

  /// The private folder in which cwltool's container ID files are written.
  static final String CWL_ID_FOLDER = "cwltool";

  /// The factor by which the cluster's cores and memory are overstated to the engine. The engine
  /// then submits more steps than can run, so that a step is always waiting when another one ends.
  private static final int OVERSUBSCRIPTION = 2;

  private final RunSettings run;
  private final StandIns standIns;
  private final Path mount;

  // The resources that the engine is told to use: the cluster's totals times `OVERSUBSCRIPTION`.
  private final int cores;
  private final long memoryBytes;

  /// The number of cores of the largest worker, which limits a single step.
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
    all.merge("PATH", standIns.binFolder().toString(), (old, first) -> first + ":" + old);
    all.put(RUN_VARIABLE, run.id());
    all.put("MILLRACE_WORKFLOW_CORES", Integer.toString(cores));
    all.put("MILLRACE_WORKFLOW_MEMORY", Long.toString(memoryBytes));
    run.defaultImage().ifPresent(image -> all.put("MILLRACE_DEFAULT_IMAGE", image));
    // Python imports this hook when it starts. It makes cwltool and miniwdl see the cluster's cores
    // and memory instead of this PC's. `resolveSibling("")` returns the folder that contains it.
    Path hook = standIns.write("python/sitecustomize.py", StandIns.resource("sitecustomize.py"));
    all.merge("PYTHONPATH", hook.resolveSibling("").toString(), (old, first) -> first + ":" + old);
    // Bash reads the file in `BASH_ENV` before it runs a Snakemake rule. The file written here
    // first runs the user's own `BASH_ENV` file (`%1$s`), if that exists. The rest of it handles
    // rules without a container image: it runs them in the default image or, if there is none,
    // reports that they run on this PC.
    String ownStartup =
        "[[ ! -f %1$s ]] || . %1$s\n"
            .formatted(ShellWords.quoted(all.getOrDefault("BASH_ENV", "")));
    Path startup = standIns.write("shell.sh", ownStartup + StandIns.resource("snakemake-shell.sh"));
    all.put("BASH_ENV", startup.toString());
    addNextflow(all);
    addCwltool(all);
    addMiniwdl(all);
    return all;
  }

  /// The variables that a step gets unless its image or its engine sets them. They keep cache files
  /// out of the pipeline's folder. Concurrent steps of Nextflow and Snakemake share that folder, so
  /// they would conflict over those files. Snakemake even makes it the steps' home directory.
  static Map<String, String> stepDefaults(RunSettings.Engine engine) {
    return switch (engine) {
      case NEXTFLOW -> Map.of("PYTHONDONTWRITEBYTECODE", "1");
      case SNAKEMAKE -> Map.of("PYTHONDONTWRITEBYTECODE", "1", "XDG_CACHE_HOME", "/tmp/.cache");
      case CWLTOOL, MINIWDL, OTHER -> Map.of();
    };
  }

  private void addNextflow(Map<String, String> all) {
    all.putIfAbsent("NXF_EXECUTOR_CPUS", Integer.toString(cores));
    all.putIfAbsent("NXF_EXECUTOR_QUEUESIZE", Integer.toString(cores));
    all.putIfAbsent("NXF_EXECUTOR_MEMORY", memoryBytes / ByteUnits.MIB + " MB");
    // Keep Nextflow's record of finished tasks outside the mount. The mount stores a file only when
    // it is closed, so a crash would lose that record.
    all.putIfAbsent("NXF_CACHE_DIR", standIns.folder().resolveSibling("nextflow").toString());
    // Use a separate image cache. The emulated Singularity writes placeholder files instead of
    // images, and these must not get into a cache that the real Singularity uses.
    for (String tool : List.of("SINGULARITY", "APPTAINER")) {
      all.put("NXF_" + tool + "_CACHEDIR", mount.resolve(".singularity").toString());
      all.remove("NXF_" + tool + "_LIBRARYDIR");
    }
  }

  private void addCwltool(Map<String, String> all) {
    // Create the folder for container ID files by writing an empty file into it. `StepRunner`
    // recognizes a cwltool step by an ID file in this folder.
    Path ids = standIns.write(CWL_ID_FOLDER + "/.keep", "").resolveSibling("");
    String options =
        "--parallel --strict-cpu-limit --strict-memory-limit --tmpdir-prefix=%s/%s --cidfile-dir=%s%s"
            .formatted(
                mount,
                CWL_FOLDER,
                ids,
                run.defaultImage().map(image -> " --default-container=" + image).orElse(""));
    all.merge("CWLTOOL_OPTIONS", options, (old, first) -> first + " " + old);
    // As for Nextflow, keep placeholder images out of the user's real Singularity cache.
    all.remove("CWL_SINGULARITY_CACHE");
  }

  private void addMiniwdl(Map<String, String> all) {
    // Make miniwdl start its containers with the `podman` stand-in, and without `sudo`.
    all.put("MINIWDL__SCHEDULER__CONTAINER_BACKEND", "podman");
    all.put("MINIWDL__PODMAN__EXE", "[\"podman\"]");
    all.put("MINIWDL__FILE_IO__CHOWN", "false");
    all.putIfAbsent("MINIWDL__TASK_RUNTIME__CPU_MAX", Integer.toString(largestCores));
    all.putIfAbsent(
        "MINIWDL__TASK_RUNTIME__MEMORY_MAX", Long.toString(run.cluster().largest().memoryBytes()));
    // Without this, miniwdl doesn't pass a task's memory requirement on to the container.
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
      case SNAKEMAKE -> addSnakemake(command, cores, largestCores);
      case CWLTOOL -> {
        // Turn checksums off unless the user asked for them, because cwltool would download every
        // output to compute them.
        if (!has(typed, "--compute-checksum|--provenance")) {
          command.add(1, "--no-compute-checksum");
        }
      }
      case MINIWDL, OTHER -> {}
    }
    return command;
  }

  /// Writes a Nextflow configuration file, and returns its path. The file has these settings:
  ///
  /// - `poolSize` is raised, because before Java 21, Nextflow runs only that many local tasks at
  ///   once.
  /// - `resourceLimits` reduces a task's request to the size of the largest worker. Without it,
  ///   Nextflow would refuse a task that asks for more than the whole cluster. A task that fits the
  ///   cluster but no single worker would start, and try to use memory that it doesn't get.
  /// - `scratch` is turned off, because it would be a folder on this PC. This needs a `withName`
  ///   selector, since only a selector overrides a process's own setting.
  private Path nextflowConfig() {
    String config =
        """
        poolSize = %d
        docker.sudo = false
        process {
          resourceLimits = [cpus: %d, memory: '%d MB']
          withName: '.*' { scratch = false }
        }
        """
            .formatted(
                cores + 1, largestCores, run.cluster().largest().memoryBytes() / ByteUnits.MIB);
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
                    .formatted(DEFAULT_IMAGE_PREFIX + image));
    return standIns.write("nextflow.config", config + containers.orElse(""));
  }

  /// Adds Snakemake's options to `command`, including the number of cores to use. Snakemake takes
  /// both `--cores all` and `--cores` without a value to mean all cores of this PC, so both are
  /// replaced with `cores`.
  static void addSnakemake(List<String> command, int cores, int largestCores) {
    for (int i = 1; i < command.size(); i++) {
      String word = command.get(i);
      // The first pattern matches an option whose value is the next word: `-c`, `-j`, their long
      // forms, or a group such as `-pj`. The second matches an attached value, as in `-call`.
      if (word.matches("-[a-z]*[cj]|--cores|--jobs")) {
        if (i + 1 == command.size() || command.get(i + 1).startsWith("-")) {
          command.add(i + 1, Integer.toString(cores));
        } else if (command.get(i + 1).equals("all")) {
          command.set(i + 1, Integer.toString(cores));
        }
      } else if (word.matches("(-[cj]|--cores=|--jobs=)all")) {
        command.set(i, word.replaceFirst("all$", Integer.toString(cores)));
      }
    }
    if (!has(command, "-[a-z]*[cj]\\d*|--cores|--jobs")) {
      command.add(1, "--cores=" + cores);
    }
    command.addAll(1, List.of("--use-singularity", "--max-threads=" + largestCores));
  }

  /// Whether the command has an option that matches the regular expression `options`, with or
  /// without `=value`.
  private static boolean has(List<String> command, String options) {
    return command.stream().anyMatch(word -> word.matches("(?s)(" + options + ")(=.*)?"));
  }
}
