package dev.millrace.workflow;

import dev.millrace.base.ShellWords;
import dev.millrace.local.LocalErrors;
import dev.millrace.workflow.ContainerRequest.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Adapts Snakemake.
final class Snakemake implements Engine {
  /// A variable that Snakemake sets for every rule, by which its requests are recognized.
  private static final String RULE_VARIABLE = "VECLIB_MAXIMUM_THREADS";

  /// Where Snakemake binds its own Python packages for a `script:` rule.
  private static final String CODE_FOLDER = "/mnt/snakemake";

  private final RunContext run;

  Snakemake(RunContext run) {
    this.run = run;
  }

  @Override
  public Set<String> programs() {
    return Set.of("snakemake");
  }

  @Override
  public void addVariables(Map<String, String> variables) {
    // Bash reads the file in `BASH_ENV` before it runs a rule on this PC. The file written here
    // first runs the user's own `BASH_ENV` file (`%1$s`), if that exists.
    String ownStartup =
        "[[ ! -f %1$s ]] || . %1$s\n"
            .formatted(ShellWords.quoted(variables.getOrDefault("BASH_ENV", "")));
    Path startup =
        run.standIns().write("shell.sh", ownStartup + StandIns.resource("snakemake-shell.sh"));
    variables.put("BASH_ENV", startup.toString());
  }

  @Override
  public List<String> command(List<String> typed) {
    return withOptions(typed, run.cores(), run.largestCores());
  }

  /// Adds Snakemake's options to a command line, including the number of cores to use. Snakemake
  /// takes both `--cores all` and `--cores` without a value to mean all cores of this PC, so both
  /// are replaced with `cores`.
  static List<String> withOptions(List<String> typed, int cores, int largestCores) {
    List<String> command = new ArrayList<>(typed);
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
    if (!Engine.hasOption(command, "-[a-z]*[cj]\\d*|--cores|--jobs")) {
      command.add(1, "--cores=" + cores);
    }
    command.addAll(1, List.of("--use-singularity", "--max-threads=" + largestCores));
    return command;
  }

  /// Concurrent steps share the pipeline's folder, which is also their home directory, so they
  /// would conflict over cache files.
  @Override
  public Map<String, String> stepDefaults() {
    return Map.of("PYTHONDONTWRITEBYTECODE", "1", "XDG_CACHE_HOME", "/tmp/.cache");
  }

  @Override
  public void adapt(ContainerRequest request, StandInCall call) {
    request.ignoresInheritedInput |= call.variables().containsKey(RULE_VARIABLE);
    request.replaceVolumes(volume -> {
      if (run.folder().contains(run.folder().resolve(volume.source()))) {
        return List.of(volume);
      }
      if (volume.target().startsWith(CODE_FOLDER)) {
        return code(volume);
      }
      return List.of(
          volume.target().contains("/snakemake/source-cache")
              ? Volume.readOnly(volume.source(), volume.target())
              : volume);
    });
  }

  /// Returns the volumes for the Python packages of a `script:` rule. Snakemake asks for whole
  /// folders of installed packages. If such a folder is too large to upload, only Snakemake's own
  /// packages in it are bound.
  private List<Volume> code(Volume volume) {
    Path source = run.folder().resolve(volume.source());
    if (run.uploads().accepts(source)) {
      return List.of(Volume.readOnly(source, volume.target()));
    }
    try (Stream<Path> packages = Files.list(source)) {
      return packages
          .filter(path -> String.valueOf(path.getFileName()).startsWith("snakemake"))
          .map(path -> Volume.readOnly(path, volume.target() + "/" + path.getFileName()))
          .toList();
    } catch (IOException e) {
      throw LocalErrors.reading(source, e);
    }
  }
}
