package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ShellWords;
import dev.millrace.cli.command.Durations;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.api.JobJson;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.operation.RuleOperations.RuleDefinition;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.TaskLimits;
import dev.millrace.sql.Query;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The options of a rule's program, such as `--unpack` and `--memory=2GiB`, written as `rules edit`
/// accepts them. Options that have their default value are left out.
record RuleProgramOptions(List<String> words) {
  RuleProgramOptions {
    words = List.copyOf(words);
  }

  /// Reads a rule's options. A rule that runs `analyse` has a template instead, and so has none.
  static RuleProgramOptions of(RuleDefinition rule) {
    return new RuleProgramOptions(
        rule.job()
            .map(json -> wordsOf(JobJson.request(JsonObject.parse(json.getBytes(UTF_8)))))
            .orElse(List.of()));
  }

  /// Returns the options that `edited` no longer sets. An option that only has a new value doesn't
  /// count.
  RuleProgramOptions missingFrom(RuleProgramOptions edited) {
    Set<String> kept =
        edited.words.stream().map(RuleProgramOptions::settingOf).collect(Collectors.toSet());
    return new RuleProgramOptions(
        words.stream().filter(word -> !kept.contains(settingOf(word))).toList());
  }

  /// The options on one line, quoted for a shell, or empty if there are none.
  Optional<String> text() {
    String line = words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
    return words.isEmpty() ? Optional.empty() : Optional.of(Printable.of(line));
  }

  /// Identifies what an option sets: `--time` for `--time=2h`, and `--env=A` for `--env=A=1`. Each
  /// value of an option that lists files is a setting of its own.
  private static String settingOf(String word) {
    String[] parts = word.split("=", 3);
    return switch (parts[0]) {
      case "--env" -> parts[0] + "=" + parts[1];
      case "--with", "--companion", "--ship" -> word;
      default -> parts[0];
    };
  }

  private static List<String> wordsOf(JobRequest job) {
    ProgramSettings settings = job.program().settings();
    // A rule always implies --each, which `rules` therefore doesn't accept.
    List<String> words =
        new ArrayList<>(settings.withEach(false).withEnvironmentArchive(Optional.empty()).words());
    // An environment in a system bucket can only be referred to by its name.
    settings
        .environmentArchive()
        .map(it -> it.bucket().system() ? KeyPaths.name(it.key().value()) : it.toString())
        .ifPresent(name -> words.add("--environment=" + name));
    if (job.program() instanceof Program.Executable command) {
      command.reduce().ifPresent(reduce -> words.add("--reduce=" + reduce));
      command.shipped().forEach(file -> words.add("--ship=" + file.plainName()));
      if (command.files()) {
        words.add("--files");
      }
    }
    List<String> defaults =
        wordsOf(job.program().isQuery() ? Query.DEFAULT_LIMITS : TaskLimits.USUAL);
    wordsOf(job.options().limits()).stream()
        .filter(word -> !defaults.contains(word))
        .forEach(words::add);
    if (job.options().priority() != Priority.NORMAL) {
      words.add("--priority=" + job.options().priority().word());
    }
    return words;
  }

  private static List<String> wordsOf(TaskLimits limits) {
    BigDecimal cores = BigDecimal.valueOf(limits.milliCores(), /* scale= */ 3);
    return List.of(
        "--memory=" + exactSize(limits.memoryBytes()),
        "--processes=" + limits.processes(),
        "--cores=" + cores.stripTrailingZeros().toPlainString(),
        "--scratch=" + exactSize(limits.scratchBytes()),
        "--max-output=" + exactSize(limits.outputBytes()),
        "--time=" + Durations.format(limits.timeMillis()));
  }

  /// Formats a size with a unit, unless that would round it.
  private static String exactSize(long bytes) {
    String rounded = ByteUnits.format(bytes).replaceFirst("(\\.0+)? ", "");
    return ByteUnits.parse(rounded) == bytes ? rounded : Long.toString(bytes);
  }
}
