package dev.millrace.workflow;

import dev.millrace.base.MillraceException;
import dev.millrace.mount.Errno;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Learns about running Nextflow tasks by parsing `.command.run`, the wrapper script that Nextflow
/// writes into each task's folder. It gives the task's name, its `bin` folders, and whether it runs
/// in a container. Thread-safe.
final class NextflowTasks {
  /// The variable in which Nextflow gives a container its task's folder.
  static final String FOLDER_VARIABLE = "NXF_TASK_WORKDIR";

  private static final Pattern NAME =
      Pattern.compile("(?m)^(?:### name: '(.*)'|# NEXTFLOW TASK: (.*))$");
  private static final Pattern IN_CONTAINER =
      Pattern.compile(
          "(?s)\\nnxf_launch\\(\\) \\{\\n[^\\n]*\\b(docker|podman|singularity|apptainer) ");
  private static final Pattern PATH = Pattern.compile("(?m)^export PATH=\"(.*)\"$");

  /// A line such as `ln -s /data/my\ file name`. Group 1 is the input's path, with its escapes.
  private static final Pattern INPUT = Pattern.compile("(?m)^ +ln -s (/(?:[^\\\\\\s]++|\\\\.)++) ");

  /// One task.
  ///
  /// @param binFolders the folders that the pipeline adds to the task's `PATH`
  /// @param inputs the files and folders that the wrapper links into the task's folder
  record Task(String name, boolean inContainer, List<Path> binFolders, List<Path> inputs) {}

  private final WorkflowFolder folder;
  private final Consumer<String> localSteps;
  private final Map<Path, Optional<Task>> tasks = new ConcurrentHashMap<>();

  /// @param localSteps receives the names of tasks that run on this PC
  NextflowTasks(WorkflowFolder folder, Consumer<String> localSteps) {
    this.folder = folder;
    this.localSteps = localSteps;
  }

  /// Handles a file that was created in the mounted workflow folder. A wrapper creates
  /// `.command.begin` when its task starts, and `.exitcode` when it ends.
  ///
  /// @param inner the file's path relative to the workflow folder
  void fileCreated(String inner) {
    Path file = folder.root().resolve(inner);
    if (file.endsWith(".command.begin")) {
      try {
        taskIn(file.resolveSibling(""))
            .filter(task -> !task.inContainer())
            .ifPresent(task -> localSteps.accept(task.name()));
      } catch (MillraceException | Errno.ErrnoException _) {
        // The notice is only informational, so the task must not fail.
      }
    } else if (file.endsWith(".exitcode")) {
      tasks.remove(file.resolveSibling(""));
    }
  }

  /// The Nextflow task that made a container request, or empty if another engine made it.
  Optional<Task> of(ContainerRequest request) {
    return Optional.ofNullable(request.variables.get(FOLDER_VARIABLE))
        .filter(path -> path.startsWith("/"))
        .flatMap(path -> taskIn(Path.of(path)));
  }

  /// The task that works in a folder.
  Optional<Task> taskIn(Path taskFolder) {
    return tasks.computeIfAbsent(
        taskFolder,
        _ -> folder.readText(taskFolder.resolve(".command.run")).map(NextflowTasks::parse));
  }

  static Task parse(String wrapper) {
    String name =
        NAME.matcher(wrapper)
            .results()
            .map(match -> match.group(1) == null ? match.group(2) : match.group(1))
            .findFirst()
            .orElse("task");
    List<Path> binFolders =
        PATH.matcher(wrapper)
            .results()
            .flatMap(match -> Stream.of(match.group(1).split(":", -1)))
            .filter(entry -> entry.startsWith("/"))
            .map(Path::of)
            .toList();
    List<Path> inputs =
        INPUT
            .matcher(wrapper)
            .results()
            .map(match -> Path.of(match.group(1).replaceAll("\\\\(.)", "$1")))
            .toList();
    return new Task(name, IN_CONTAINER.matcher(wrapper).find(), binFolders, inputs);
  }
}
