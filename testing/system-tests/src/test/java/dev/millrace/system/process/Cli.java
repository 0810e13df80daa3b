package dev.millrace.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.cli.command.Terminal;
import dev.millrace.node.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The command line for one home. A command runs in its own process, unless [#run] or [#call] can
/// save that.
///
/// @param home `MILLRACE_HOME`
/// @param work the working folder of the commands, which also keeps their output
/// @param wrapper words before the command, for example `strace -f …`
/// @param launcher the absolute path of the script that starts a build
public record Cli(Path home, Path work, List<String> wrapper, Path launcher) {
  private static final int COMMAND_SECONDS = Integer.getInteger("millrace.command-seconds", 240);

  /// Background processes of a shell ignore SIGINT, and their children inherit that. This resets
  /// it.
  private static final List<String> HEARS_INTERRUPTS = List.of("env", "--default-signal=INT");

  /// These commands start nodes or are about the launcher, and the option chooses another home.
  private static final Set<String> NEED_A_PROCESS =
      Set.of(
          "up", "local", "monitor", "setup", "mount", "workflow", "volunteer", "version", "--home");

  /// The launcher of this build.
  public static final Path LAUNCHER = Path.of("../..", "millrace").toAbsolutePath().normalize();

  public Cli {
    wrapper = List.copyOf(wrapper);
  }

  /// The command line of this build.
  public Cli(Path home, Path work, List<String> wrapper) {
    this(home, work, wrapper, LAUNCHER);
  }

  public static Cli of(Path home, Path work) {
    return new Cli(home, work, List.of());
  }

  public Cli wrappedBy(String... words) {
    return new Cli(home, work, List.of(words), launcher);
  }

  /// The command line for a node that frees garbage after seconds, and not after a minute.
  public Cli withShortGrace() {
    return wrappedBy(
        "env", "MILLRACE_JAVA_OPTS=" + javaOptions("-Dmillrace.test.garbage-grace-seconds=6"));
  }

  /// The command line of another build.
  public Cli launchedBy(Path other) {
    return new Cli(home, work, wrapper, other.toAbsolutePath());
  }

  /// The result of a command.
  public record Result(int status, String out, String err) {
    /// Standard error, which must be a single line.
    public String errorLine() {
      return err.strip();
    }
  }

  /// A value for `MILLRACE_JAVA_OPTS`: the options that `./check` has chosen, and further ones.
  public static String javaOptions(String more) {
    return (System.getenv().getOrDefault("MILLRACE_JAVA_OPTS", "") + " " + more).strip();
  }

  /// Runs a command to its end. One that only talks to a running node runs in this JVM.
  public Result run(String... arguments) throws IOException, InterruptedException {
    return isServed() && Stream.of(arguments).noneMatch(NEED_A_PROCESS::contains)
        ? call(arguments)
        : run(Map.of(), arguments);
  }

  private boolean isServed() {
    boolean hasNoNode =
        Files.exists(home.resolve("gateways")) && !Files.exists(home.resolve("home"));
    return hasNoNode || Files.exists(home.resolve("local/1/gateways")) || nodeRuns();
  }

  /// Whether a process serves the home.
  public boolean nodeRuns() {
    try {
      String pid = Files.readString(home.resolve("node")).split("\\s", 2)[0];
      return ProcessHandle.of(Long.parseLong(pid)).isPresent();
    } catch (IOException | NumberFormatException _) {
      return false;
    }
  }

  /// Runs a command in this JVM, even if it opens the home. That costs a tenth of a process, but
  /// has neither the launcher nor its limits. A wrapper or another build still gets a process.
  public Result call(String... arguments) throws IOException, InterruptedException {
    if (!wrapper.isEmpty() || !launcher.equals(LAUNCHER)) {
      return run(Map.of(), arguments);
    }
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var context =
        new Terminal.ProcessContext(
            builder(List.of()).environment(), work, ZoneId::systemDefault, false, () -> false);
    var terminal = new Terminal(InputStream.nullInputStream(), out, err, context, _ -> () -> {});
    return new Result(Main.run(terminal, arguments), out.toString(UTF_8), err.toString(UTF_8));
  }

  /// Runs a command with further variables in its environment.
  public Result run(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder builder = builder(words(arguments));
    builder.environment().putAll(environment);
    return run(builder);
  }

  /// Runs a shell script, with `$MILLRACE` for the command line.
  public Result shell(String script) throws IOException, InterruptedException {
    return shell(Map.of(), script);
  }

  /// Runs a shell script with further variables in its environment.
  public Result shell(Map<String, String> environment, String script)
      throws IOException, InterruptedException {
    ProcessBuilder builder = builder(List.of("bash", "-o", "pipefail", "-c", script));
    builder.environment().putAll(environment);
    builder.environment().put("MILLRACE", launcher.toString());
    return run(builder);
  }

  private Result run(ProcessBuilder builder) throws IOException, InterruptedException {
    Path out = Files.createTempFile(work, "out", "");
    Path err = Files.createTempFile(work, "err", "");
    try {
      Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
      try {
        process.getOutputStream().close();
        if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
          throw new IOException(builder.command() + ": no end: " + Files.readString(err));
        }
      } finally {
        process.toHandle().descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
      return new Result(process.exitValue(), text(out), text(err));
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }

  /// Invalid UTF-8 is replaced here. Tests that need the exact bytes compare files.
  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), UTF_8);
  }

  /// Starts a command.
  public Process start(String... arguments) throws IOException {
    return builder(words(arguments)).start();
  }

  /// The words of a command, to run it from a shell or another program.
  public List<String> words(String... arguments) {
    List<String> command = new ArrayList<>(HEARS_INTERRUPTS);
    command.addAll(wrapper);
    command.add(launcher.toString());
    command.addAll(List.of(arguments));
    return command;
  }

  /// A process for this command, with the environment and working folder of this object.
  public ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile());
    builder.environment().put("MILLRACE_HOME", home.toString());
    builder.environment().put("LC_ALL", "C.UTF-8");
    builder.environment().put("MILLRACE_TRAINING", "off");
    builder.environment().put("MILLRACE_LOG_STDERR", "1");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }
}
