package dev.millrace.cli.jobs;

import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.SelectionOptions;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.api.JobJson;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleDefinition;
import dev.millrace.client.operation.RuleOperations.RuleOptions;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.TaskLimits;
import dev.millrace.sql.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Reads the definition of a rule (an automation that runs a program on the files in a folder) from
/// the arguments of `rules add` or `rules edit`.
final class RuleArguments {
  /// The index of the program among the arguments, after `add NAME INPUT`.
  private static final int PROGRAM_INDEX = 3;

  private static final String QUIET_TIME = "--quiet-time";
  private static final String FINDINGS = "--findings";

  private static final String ANSWER = "--answer";
  static final String RESET_OPTIONS = "--reset-options";

  /// Without `--exec`, `refuseWithoutCommand` rejects the options that only a command can use.
  /// These are exempt if the arguments give an SQL query.
  private static final List<String> QUERY_LIMITS = List.of("--memory", "--scratch", "--time");

  /// The options that are stored in a rule's job, and so don't apply to `analyse`.
  private static final List<String> PROGRAM_ONLY_OPTIONS =
      List.of(
          "--priority",
          ExecutableOptions.UNPACK,
          ExecutableOptions.MAX_OUTPUT,
          ExecutableOptions.OUTPUT_EXTENSION);

  /// The options that set or change the template of `analyse`. A query also accepts `--answer`.
  private static final List<String> ANALYSIS_ONLY_OPTIONS =
      List.of("--template", ANSWER, "--no-cleaned");

  private RuleArguments() {}

  static Syntax define(Syntax syntax) {
    SelectionOptions.defineFilter(
            syntax.value(
                "mr://BUCKET/PREFIX/", "The folder to write the outputs to", "-o", "--output"))
        .value("low|normal|high", "The priority of the rule's jobs (default: normal)", "--priority")
        .value("NAME|FILE", "For analyse, the template to use (default: standard)", "--template")
        .values(
            "SETTING=VALUE",
            "For analyse, override a template setting. For sql, specify how to read the files",
            ANSWER)
        .flag("For analyse, don't write cleaned.csv", "--no-cleaned")
        .value(
            "TIME",
            "Wait until a file has been unchanged for this long before processing it, such as 30s",
            QUIET_TIME)
        .flag("Write a separate output for each version of a file", "--each-version")
        .flag("Turn --each-version off", "--no-each-version")
        .flag("Delete an output when its input is deleted", "--prune")
        .flag("Turn --prune off", "--no-prune")
        .value(
            "none|link|details",
            "For analyse, what to send to alert recipients when a recording needs review (default: none)",
            FINDINGS)
        .flag(
            "For edit with --exec, drop the command's options that you don't repeat. By default they are kept",
            RESET_OPTIONS)
        .value("USER", "Run the rule as this account (administrators only)", "--owner");
    ExecutableOptions.define(syntax);
    // After the program's name, an unknown option is an argument for that program.
    return syntax.unknownOptionsAreWordsAfter(PROGRAM_INDEX + 1);
  }

  /// Builds a rule's definition from the arguments.
  ///
  /// A rule has either a *template*, if it analyses medical recordings (`analyse`), or a *job*: a
  /// built-in program, a plug-in, an SQL query, or an `--exec` command. This method works out which
  /// kind the rule is, rejects the options that don't apply to that kind, and builds the template
  /// or job.
  ///
  /// An edit keeps whatever the arguments leave out. If it names no program, the rule keeps its
  /// template or job. Even then, `ANALYSIS_ONLY_OPTIONS` can modify a kept template, and `--answer`
  /// can add to a kept query. A template is built anew only if there is none yet, or if one of
  /// those options is given. Templates and jobs are both passed around as JSON text.
  ///
  /// @param existing the existing definition that is being edited, or empty for a new rule
  static RuleDefinition definition(
      Arguments arguments,
      Session session,
      RulesCommand.TemplateArguments template,
      Optional<RuleDefinition> existing) {
    List<String> words = arguments.words();
    ObjectName input =
        parseStoredFolder(
            words.size() > 2
                ? words.get(2)
                : existing.map(it -> name(it.bucket(), it.path())).orElseThrow());
    ObjectName output = outputFolder(arguments, existing);
    List<String> program = words.stream().skip(PROGRAM_INDEX).toList();
    // A rule processes each file separately, so its options are read as if --each were given.
    var executable =
        new ExecutableOptions(arguments.withExtraOptions(Set.of(RunArguments.EACH), Map.of()));
    boolean keepsProgram = existing.isPresent() && program.isEmpty() && !executable.hasCommand();
    // Unless the program is kept, require either a program name or --exec, but not both.
    if (!keepsProgram && program.isEmpty() != executable.hasCommand()) {
      throw new UsageException(
          "a rule needs one program: specify analyse, a program listed by 'millrace run', or --exec CMD");
    }
    Optional<String> keptJob =
        keepsProgram ? existing.flatMap(RuleDefinition::job) : Optional.empty();
    Optional<JobRequest> existingJob = keptJob.map(JobJson::request);
    boolean isQuery =
        existingJob
            .map(job -> job.program().isQuery())
            .orElse(!program.isEmpty() && program.getFirst().equals(Program.SQL));
    if (!executable.hasCommand()) {
      executable.refuseWithoutCommand(isQuery && !keepsProgram ? QUERY_LIMITS : List.of());
    }
    Optional<String> existingTemplate = existing.flatMap(RuleDefinition::template);
    boolean isAnalysis =
        keepsProgram
            ? existingTemplate.isPresent()
            : !program.isEmpty() && program.getFirst().matches("analy[sz]e");
    // Reject the options of the other kind of rule, except for a query's --answer.
    arguments.rejectIfPresent(
        isAnalysis
            ? PROGRAM_ONLY_OPTIONS
            : ANALYSIS_ONLY_OPTIONS.stream().filter(it -> !(isQuery && it.equals(ANSWER))).toList(),
        "%s does not work with this program: remove the option");
    if (keepsProgram) {
      arguments.rejectIfPresent(
          PROGRAM_ONLY_OPTIONS,
          "%s is part of the rule's program: to change it, specify the input and the program again");
    } else if (isAnalysis && program.size() > 1) {
      throw ValueParser.invalidValue(
          ValueParser.WORD,
          program.get(1),
          "use 'millrace rules add NAME INPUT -o OUT analyse [--template T]'");
    }
    Optional<String> nextTemplate = isAnalysis ? existingTemplate : Optional.empty();
    if (isAnalysis
        && (existingTemplate.isEmpty()
            || ANALYSIS_ONLY_OPTIONS.stream().anyMatch(arguments::flag))) {
      nextTemplate = Optional.of(template.read(arguments, session, existingTemplate));
    }
    Optional<String> nextJob = keptJob;
    if (!keepsProgram && !isAnalysis) {
      nextJob =
          Optional.of(job(program, executable, arguments, session, editedJob(arguments, existing)));
    } else if (existingJob.isPresent() && arguments.flag(ANSWER)) {
      Program query = withAnswers((Program.Instruction) existingJob.get().program(), arguments);
      nextJob = Optional.of(JobJson.withoutFiles(query, existingJob.get().options()));
    }
    return new RuleDefinition(
        arguments.word(1),
        input.bucket(),
        input.path(),
        patterns(arguments, SelectionOptions.INCLUDE, existing.map(RuleDefinition::include)),
        patterns(arguments, SelectionOptions.EXCLUDE, existing.map(RuleDefinition::exclude)),
        output.bucket(),
        output.asFolder().path(),
        nextTemplate,
        nextJob,
        options(arguments, existing.flatMap(RuleDefinition::options).orElse(RuleOptions.USUAL))
            .unlessUsual());
  }

  /// Returns the job whose options an edit keeps.
  private static Optional<JobRequest> editedJob(
      Arguments arguments, Optional<RuleDefinition> existing) {
    return arguments.flag(RESET_OPTIONS)
        ? Optional.empty()
        : existing.flatMap(RuleDefinition::job).map(JobJson::request);
  }

  private static String name(BucketName bucket, String path) {
    return ObjectName.SCHEME + bucket + "/" + path;
  }

  private static ObjectName outputFolder(Arguments arguments, Optional<RuleDefinition> existing) {
    return parseStoredFolder(
        arguments
            .value("-o")
            .or(() -> existing.map(it -> name(it.outputBucket(), it.outputFolder())))
            .orElseThrow(() ->
                new UsageException("no output folder was specified: add -o mr://BUCKET/PREFIX/")));
  }

  /// Returns the patterns given with `--include` or `--exclude`, or else the rule's existing ones.
  /// In an edit, empty patterns are dropped, so `--include ''` clears the list.
  private static List<String> patterns(
      Arguments arguments, String option, Optional<List<String>> existing) {
    return arguments.flag(option)
        ? arguments.values(option).stream()
            .filter(it -> existing.isEmpty() || !it.isEmpty())
            .toList()
        : existing.orElse(List.of());
  }

  /// Applies the arguments to `existing`, which for a new rule is the defaults (`USUAL`).
  private static RuleOptions options(Arguments arguments, RuleOptions existing) {
    return new RuleOptions(
        isOn(arguments, "each-version", existing.eachVersion()),
        arguments
            .duration(QUIET_TIME, "30s or 10min, or 0")
            .map(time -> Math.ceilDiv(time.toMillis(), 1000))
            .orElse(existing.quietSeconds()),
        isOn(arguments, "prune", existing.prune()),
        arguments.value(FINDINGS).map(RuleArguments::findings).orElse(existing.findings()));
  }

  private static Optional<RuleOperations.FindingDetail> findings(String word) {
    return ValueParser.oneOf(FINDINGS, word, "none", "link", "details").equals("none")
        ? Optional.empty()
        : Optional.of(ValueParser.constant(FINDINGS, word, RuleOperations.FindingDetail.values()));
  }

  private static boolean isOn(Arguments arguments, String option, boolean existing) {
    if (arguments.flag("--" + option) && arguments.flag("--no-" + option)) {
      throw new UsageException(
          "--" + option + " and --no-" + option + " can't be combined: use only one of them");
    }
    return arguments.flag("--" + option) || (existing && !arguments.flag("--no-" + option));
  }

  private static ObjectName parseStoredFolder(String word) {
    if (!word.startsWith(ObjectName.SCHEME)) {
      throw new UsageException(
          "'%s': a rule works on stored folders: use mr://BUCKET/PREFIX/"
              .formatted(Text.printable(word)));
    }
    return ObjectName.parse(word);
  }

  /// Returns the rule's job as JSON. It has no inputs or output yet, because the rule adds those.
  ///
  /// @param words the program's name and arguments, or an empty list with `--exec`
  /// @param earlier the job that is being edited, from which a command keeps its options
  private static String job(
      List<String> words,
      ExecutableOptions executable,
      Arguments arguments,
      Session session,
      Optional<JobRequest> earlier) {
    Priority priority = arguments.value("--priority").map(Priority::parse).orElse(Priority.NORMAL);
    if (executable.hasCommand()
        && earlier.isPresent()
        && earlier.get().program() instanceof Program.Executable command) {
      JobOptions before = earlier.get().options();
      JobOptions given = executable.options(before.limits());
      return JobJson.withoutFiles(
          executable.program(session, command),
          new JobOptions(
              given.limits(),
              given.unsandboxed() || before.unsandboxed(),
              arguments.flag("--priority") ? priority : before.priority()));
    }
    if (executable.hasCommand()) {
      return JobJson.withoutFiles(
          executable.program(session), executable.options(TaskLimits.USUAL).with(priority));
    }
    var settings = ExecutableOptions.commonSettings(arguments);
    List<String> rest = new ArrayList<>(words.subList(1, words.size()));
    if (!words.getFirst().equals(Program.SQL)) {
      return JobJson.withoutFiles(
          new Program.Instruction(words.getFirst(), rest, settings),
          executable.instructionOptions().with(priority));
    }
    // The `sql` program takes its query as `--query=…`, but users write it as a plain argument. It
    // is the first word that is neither an option nor the value of one of the four options below.
    int at = 0;
    while (at < rest.size() && rest.get(at).matches("(?s)--\\w.*")) {
      at += rest.get(at).matches("--(?:query|format|answer|parameter)") ? 2 : 1;
    }
    if (at < rest.size()) {
      rest.set(at, "--query=" + rest.get(at));
    }
    return JobJson.withoutFiles(
        withAnswers(new Program.Instruction(Program.SQL, rest, settings), arguments),
        executable.options(Query.DEFAULT_LIMITS).with(priority));
  }

  private static Program withAnswers(Program.Instruction query, Arguments arguments) {
    List<String> words = new ArrayList<>(query.arguments());
    arguments.values(ANSWER).forEach(answer -> words.add(ANSWER + "=" + answer));
    return new Program.Instruction(query.name(), words, query.settings());
  }
}
