package dev.millrace.worker.executable;

import dev.millrace.model.Program.Executable;
import dev.millrace.program.PipelinePlanner;
import dev.millrace.program.PipelinePlanner.Plan;
import dev.millrace.program.ShellPipeline;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/// Plans the commands that have no splitting option, whose result must be that of a single run. The
/// planner judges the command's text, and this class judges the job's other options. Has no side
/// effects.
final class ExactCommands {
  private static final class Planner {
    /// Absent if the instructions aren't on the class path.
    static final Optional<PipelinePlanner> LOADED =
        ServiceLoader.load(PipelinePlanner.class, PipelinePlanner.class.getClassLoader())
            .findFirst();
  }

  private ExactCommands() {}

  /// Whether a plan decides how this command is split. With a reduce command, the user has decided.
  static boolean isPlanned(Executable command) {
    return command.isExactCommand() && command.reduce().isEmpty();
  }

  static Plan plan(Executable command) {
    if (command.files()) {
      return new Plan.Once("its result consists of files", /* splittingMayHelp= */ true);
    } else if (mayChangeTools(command)) {
      return new Plan.Once(
          "--ship, --env and --environment can change what its tools do",
          /* splittingMayHelp= */ true);
    }
    return ShellPipeline.parse(command.command())
        .flatMap(pipeline -> Planner.LOADED.map(planner -> planner.plan(pipeline)))
        .orElseGet(() -> new Plan.Once("it isn't a plain pipeline", /* splittingMayHelp= */ true));
  }

  static String describe(Plan plan) {
    return switch (plan) {
      case Plan.Parallel parallel -> parallel.description();
      case Plan.Once(String why, boolean splittingMayHelp) ->
          "run the command once, because "
              + why
              + (splittingMayHelp
                  ? "; if it treats each line or record by itself, --split auto runs it on all cores"
                  : "");
    };
  }

  /// Whether the command, and its reduce command, consist of standard tools that read only their
  /// input.
  static boolean dependsOnlyOnInput(Executable command) {
    return !mayChangeTools(command)
        && Stream.concat(Stream.of(command.command()), command.reduce().stream())
            .allMatch(text ->
                ShellPipeline.parse(text)
                    .flatMap(pipeline -> Planner.LOADED.map(it -> it.dependsOnlyOnInput(pipeline)))
                    .orElse(false));
  }

  /// `LC_ALL=C` is harmless, because nothing runs in the JVM on bytes for which the locale matters.
  private static boolean mayChangeTools(Executable command) {
    Map<String, String> variables = command.settings().environment();
    return !command.shipped().isEmpty()
        || command.settings().environmentArchive().isPresent()
        || !(variables.isEmpty() || variables.equals(Map.of("LC_ALL", "C")));
  }
}
