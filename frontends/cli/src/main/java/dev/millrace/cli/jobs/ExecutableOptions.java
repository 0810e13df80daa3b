package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.Values;
import dev.millrace.cli.environments.EnvironmentNames;
import dev.millrace.cli.help.PageText;
import dev.millrace.model.CompanionRule;
import dev.millrace.model.JobOptions;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Priority;
import dev.millrace.model.Program.Cut;
import dev.millrace.model.Program.Executable;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.TaskLimits;
import dev.millrace.model.WithFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The options of `run` for shell commands.
public final class ExecutableOptions {
  public static final String EXEC = "--exec";

  /// This option is also for instructions.
  static final String UNPACK = "--unpack";

  /// This option is also for instructions.
  static final String MAX_OUTPUT = "--max-output";

  static final String AS_FILE = "--as-file";

  /// Only `run` has this option.
  static final String ROWS = "--rows";

  private static final String ENVIRONMENT = "--environment";
  private static final String WITH = "--with";
  private static final String COMPANION = "--companion";
  private static final String BY_KEY = "--by-key";
  private static final String KEY_SEPARATOR = "--key-separator";
  private static final String KEEP_BRACES = "--keep-braces";

  private static final List<String> REST =
      List.of(
          "--reduce",
          BY_KEY,
          KEY_SEPARATOR,
          AS_FILE,
          KEEP_BRACES,
          WITH,
          COMPANION,
          "--files",
          "--ship",
          ENVIRONMENT,
          "--env",
          "--ok-status",
          "--memory",
          "--processes",
          "--cores",
          "--scratch",
          "--time",
          "--unsandboxed");

  private static final int MILLI = 1000;

  private final Arguments arguments;

  ExecutableOptions(Arguments arguments) {
    this.arguments = arguments;
  }

  static void define(Syntax syntax) {
    syntax
        .value("CMD", "Run this shell command on each piece of the input", EXEC)
        .flag(
            "Give the program the decompressed bytes of gzip and zstd inputs; no input is cut",
            UNPACK)
        .group("Options with --exec");
    CutOptions.define(syntax)
        .flag(
            "Run once for each input, with {} as its path. With --each, {} works without this option",
            AS_FILE)
        .flag(
            "Leave {} in the command as it is, for xargs or find. With --each, the command then reads standard input",
            KEEP_BRACES)
        .values(
            "mr://BUCKET/KEY",
            "Show this object, or everything under a PREFIX/, to each run, at /with/BUCKET/KEY",
            WITH)
        .values(
            "INPUT=OTHER",
            "With --each, each input comes with a second file, as in '*_R1.fq=*_R2.fq' or '*.bam=*.bam.bai'. It is placed next to {}, and its path is $MILLRACE_COMPANION",
            COMPANION)
        .value(
            "CMD",
            "Run this command over the output of --exec for all pieces, in order",
            "--reduce")
        .flag(
            "Sort the lines for --reduce, and run it on all workers. Each run reads all lines of its keys. A key is the text before the first tab",
            BY_KEY)
        .value(
            "CHAR",
            "With --by-key, the character that ends the key, such as ' ' or ',' (default: a tab)",
            KEY_SEPARATOR)
        .flag(
            "The result consists of the files in the command's working folder. They become objects under -o mr://BUCKET/PREFIX/. Each name may occur only once; $MILLRACE_PIECE is the number of the piece",
            "--files")
        .values(
            "FILE",
            "Ship a file or a folder with the command. It is placed in /program, and is on the PATH",
            "--ship")
        .value(
            "NAME", "Run in this conda environment or venv of 'millrace environments'", ENVIRONMENT)
        .values("NAME=VALUE", "Set a variable for the command", "--env")
        .value("LIST", "The exit statuses that mean success, such as 0,1 for grep", "--ok-status")
        .value("SIZE", "Memory that is reserved for each run (default: 1GiB)", "--memory")
        .value("N", "Limit on the processes and threads of each run (default: 64)", "--processes")
        .value(
            "N",
            "CPU limit for each run, in cores (default: 1). A value above 1 is also reserved",
            "--cores")
        .value(
            "SIZE",
            "Total size of the files in /tmp of each run (default: 512MiB). They count as memory; with a size above --memory they are stored encrypted on a disk",
            "--scratch")
        .value(
            "SIZE",
            "Output limit for each run (default: 4GiB; for an instruction also up to 100 times its input)",
            MAX_OUTPUT)
        .value(
            "TIME", "Time limit for each run, such as 90s, 10min or 2h (default: 10min)", "--time")
        .flag("Run without the sandbox, with all your rights on the node", "--unsandboxed")
        .group("");
  }

  /// The help page about shell commands.
  public static String page() {
    Syntax syntax =
        new Syntax(
            "run --exec CMD", "Run a shell command on each piece of the input, in a sandbox");
    define(syntax);
    syntax.words(
        "INPUT… [-o OUT]",
        1,
        Syntax.ANY,
        "Local files, - for standard input, mr://BUCKET/KEY, or mr://BUCKET/PREFIX/ for everything under it. The command reads a piece from standard input. Its standard output, in the order of the pieces, is the result");
    syntax
        .example("millrace run --exec 'sed -n /error/p' mr://lab/logs/ -o errors.txt")
        .example("millrace run --each --exec 'unzip -l {}' mr://lab/zips/ -o mr://lab/lists/")
        .example("millrace run --exec 'sort | uniq -c' --split whole table.txt");
    return PageText.of(syntax.page(), Syntax.common());
  }

  boolean given() {
    return arguments.value(EXEC).isPresent();
  }

  /// Refuses the options of shell commands, except for the `shared` ones, which the program takes
  /// too.
  void refuseWithoutCommand(List<String> shared) {
    String message = "option '%s' works only with --exec: leave it out";
    arguments.refuse(CutOptions.ALL, message);
    arguments.refuse(REST.stream().filter(option -> !shared.contains(option)).toList(), message);
  }

  /// Whether the answer consists of files.
  boolean files() {
    boolean files = arguments.flag("--files");
    if (files && arguments.value("--reduce").isPresent()) {
      throw new UsageException(
          "--files: --reduce reads what --exec prints, not its files: leave one out");
    }
    return files;
  }

  /// The program without what has to be stored or looked up first.
  Executable bareProgram() {
    String command = arguments.value(EXEC).orElseThrow();
    Cut cut = CutOptions.cut(arguments);
    return UsageException.parsing(() ->
        new Executable(command, cut, arguments.value("--reduce"), files(), List.of(), settings()));
  }

  /// The program, with its environment. Stores the files that are shipped.
  Executable program(Session session) {
    Executable bare = bareProgram();
    Optional<ObjectRef> environment =
        arguments.value(ENVIRONMENT).map(word -> EnvironmentNames.existing(word, session));
    return bare.with(bare.settings().withEnvironmentArchive(environment))
        .withShipped(
            arguments.values("--ship").stream().map(new ShippedUploads(session)::ship).toList());
  }

  private ProgramSettings settings() {
    if (arguments.flag(COMPANION) && !arguments.flag(RunArguments.EACH)) {
      throw new UsageException("option '" + COMPANION + "' works only with --each: add that");
    }
    if (arguments.flag(BY_KEY) && arguments.value("--reduce").isEmpty()) {
      throw new UsageException("option '" + BY_KEY + "' works only with --reduce: add that");
    }
    if (arguments.flag(KEY_SEPARATOR) && !arguments.flag(BY_KEY)) {
      throw new UsageException("option '" + KEY_SEPARATOR + "' works only with --by-key: add that");
    }
    return ProgramSettings.NONE
        .withKeySeparator(arguments.value(KEY_SEPARATOR).orElse(""))
        .withByKey(arguments.flag(BY_KEY))
        .withVariables(arguments.values("--env"))
        .withOkStatuses(arguments.value("--ok-status"))
        .withEach(arguments.flag(RunArguments.EACH))
        .withCompanions(CompanionRule.parse(arguments.values(COMPANION)))
        .withRows(arguments.flag(ROWS))
        .withUnpack(arguments.flag(UNPACK))
        .withKeepBraces(arguments.flag(KEEP_BRACES))
        .withHeaderPrefix(arguments.value(CutOptions.HEADER_PREFIX).orElse(""))
        .withAsFile(arguments.flag(AS_FILE))
        .withFiles(arguments.values(WITH).stream().map(ExecutableOptions::with).toList())
        .withKeepHeader(arguments.flag(CutOptions.KEEP_HEADER));
  }

  private static WithFiles with(String word) {
    if (!word.startsWith(ObjectName.SCHEME)) {
      throw Values.wrong(
          WITH, word, "not a name with mr://: store it first, or send it with --ship");
    }
    ObjectName name = ObjectName.parse(word);
    return new WithFiles(name.bucket(), name.path());
  }

  /// Reads the options of a job. A limit that is not given is that of `usual`.
  JobOptions options(TaskLimits usual) {
    TaskLimits limits =
        UsageException.parsing(() ->
            new TaskLimits(
                arguments.sizeBytes("--memory").orElse(usual.memoryBytes()),
                arguments.integer("--processes").orElse(usual.processes()),
                arguments
                    .decimal("--cores")
                    .map(cores -> (int) Math.round(cores * MILLI))
                    .orElse(usual.milliCores()),
                arguments.sizeBytes("--scratch").orElse(usual.scratchBytes()),
                arguments.sizeBytes(MAX_OUTPUT).orElse(usual.outputBytes()),
                arguments
                    .duration("--time", "90s, 10min or 2h")
                    .map(Duration::toMillis)
                    .orElse(usual.timeMillis())));
    return new JobOptions(limits, arguments.flag("--unsandboxed"), Priority.NORMAL);
  }

  /// Reads the options for an instruction. Of the limits it has only the one on its output.
  JobOptions ofInstruction() {
    if (arguments.values(MAX_OUTPUT).size() > 1) {
      throw new UsageException("option '" + MAX_OUTPUT + "' is given twice: leave one out");
    }
    long outputBytes = arguments.sizeBytes(MAX_OUTPUT).orElse(TaskLimits.USUAL.outputBytes());
    TaskLimits limits = UsageException.parsing(() -> TaskLimits.USUAL.withOutput(outputBytes));
    return new JobOptions(limits, false, Priority.NORMAL);
  }
}
