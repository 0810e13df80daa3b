package dev.millrace.workflow;

import java.util.List;
import java.util.Optional;

/// Chooses the names under which workflow steps appear in `millrace jobs`.
final class StepNames {
  /// The folder at which miniwdl binds a task's files.
  static final String MINIWDL_FOLDER = "/mnt/miniwdl_task_container/work";

  private static final int MAX_CHARS = 80;

  private StepNames() {}

  /// Returns the name of the workflow engine's task if that is known, and otherwise the container's
  /// name or the start of its command.
  static String of(ContainerRequest request, NextflowTasks nextflow) {
    return shorten(
        nextflow
            .of(request)
            .map(NextflowTasks.Task::name)
            .or(() -> miniwdlCall(request))
            .or(() -> request.name)
            .orElseGet(() -> command(request)));
  }

  /// Returns the name of a miniwdl task. It comes from the parent of the task's work folder, which
  /// is named `call-NAME` or `20250101_120000_NAME`.
  private static Optional<String> miniwdlCall(ContainerRequest request) {
    return request.volumes.stream()
        .filter(volume -> volume.target().equals(MINIWDL_FOLDER))
        .map(volume -> String.valueOf(volume.source().resolveSibling("").getFileName()))
        .map(name -> name.replaceFirst("^(call-|\\d{8}_\\d{6}_)", ""))
        .findFirst();
  }

  private static String command(ContainerRequest request) {
    List<String> words = request.arguments;
    if (words.size() == 3 && words.get(1).equals("-c")) {
      return words.getLast();
    }
    // cwltool stages each input in a folder with a random name.
    return words.isEmpty()
        ? request.image
        : String.join(" ", words).replaceAll("/var/lib/cwl/stg[-\\w]+/", "");
  }

  /// Makes one short line of a command.
  static String shorten(String text) {
    String line =
        text.replaceFirst("^set -euo pipefail;", "").replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
    return line.codePointCount(0, line.length()) <= MAX_CHARS
        ? line
        : line.substring(0, line.offsetByCodePoints(0, MAX_CHARS - 1)) + "…";
  }
}
