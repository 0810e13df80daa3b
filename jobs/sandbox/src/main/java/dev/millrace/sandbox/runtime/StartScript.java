package dev.millrace.sandbox.runtime;

import dev.millrace.base.ShellWords;
import dev.millrace.sandbox.CommandWrapper;
import dev.millrace.sandbox.EnvironmentFolder;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.cgroup.Cgroup;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Builds the shell scripts that start a user's program. Each start (an *attempt*) begins with a
/// shell, which joins the cgroups and later replaces itself with the program. The limits therefore
/// apply from the program's first instruction.
///
/// If the program is to run in bubblewrap, the shell waits for a line on its standard input after
/// joining the cgroups. The node writes a second script, the *orders* file, and then sends that
/// line. The shell runs the orders, which open the files that bubblewrap (the sandboxing tool)
/// needs, set the kernel's per-process limits, and execute the command. An existing limit that is
/// tighter stays in force. If the node dies before sending the line, the shell exits. Under
/// [LandlockStarter], the shell waits in the same way, but the node moves it into the cgroups, and
/// its orders execute the program directly.
final class StartScript {
  /// Joins the cgroups. The first argument is the number of cgroups, and their process files
  /// follow. Writing 0 to such a file moves the writer into that cgroup. In all these scripts,
  /// status 97 means that the setup failed before the program was executed.
  ///
  /// The shell must not fork here. Its child would be outside the cgroups, and could outlive it.
  private static final String JOIN =
      """
      groups=$1
      shift
      while [ "$groups" -gt 0 ]; do
        echo 0 > "$1" || exit 97
        shift
        groups=$((groups - 1))
      done
      """;

  /// Waits for the line [#GO], and then runs the orders file, which is the remaining argument.
  private static final String WAIT =
      """
      read -r line || exit 97
      . "$1"
      """;

  /// A script that waits until the seccomp filter applies to the sandbox's first process.
  /// bubblewrap starts the program first, and only then closes its setup files and applies the
  /// filter to itself. Until then, a program could take control of that unfiltered process.
  ///
  /// `filtered PID` succeeds if the process has a filter, which its status shows as `Seccomp: 2`.
  /// The loop normally ends with `filtered 1`. Its other two conditions are for tests: without a
  /// PID namespace, the shell's parent isn't process 1, and without a filter, the shell itself is
  /// unfiltered. There is then nothing to wait for.
  private static final String GATE =
      """
      filtered() {
        while read -r _field _value; do
          if [ "$_field" = Seccomp: ]; then
            [ "$_value" = 2 ]
            return
          fi
        done < "/proc/$1/status"
      }
      until [ "$PPID" != 1 ] || filtered 1 || ! filtered self; do :; done
      exec "$@"
      """;

  private static final String EXEC_COMMAND =
      "{ ulimit -c 0; ulimit -n "
          + SupervisedProcess.OPEN_FILES
          + "; } 2> /dev/null\nexec \"$@\"\n";

  /// The line that ends the wait.
  static final String GO = "go\n";

  /// The unit of `ulimit -f`.
  private static final int BLOCK_BYTES = 512;

  /// A margin added to `ulimit -t`, so that the normal time limit applies first. The `ulimit` is a
  /// fallback for a sandbox that is no longer being watched.
  private static final long SPARE_SECONDS = 60;

  /// The file descriptor of the first extra input, which follows the three standard streams.
  private static final int FIRST_INPUT = 3;

  private StartScript() {}

  /// The files that an attempt reads and writes, besides its standard streams.
  ///
  /// @param orders the script that the waiting shell runs, as returned by [#orders]
  /// @param status the file to which bubblewrap writes its status
  /// @param options the file from which bubblewrap reads its options
  /// @param filter the seccomp filter
  record Files(Path orders, Path status, Path options, Path filter) {}

  /// The command that joins cgroups, waits, and then follows the file `orders`.
  static List<String> waitingCommand(Path shell, List<Path> cgroupJoinFiles, Path orders) {
    List<String> words = joinCommand(shell, JOIN + WAIT, "sandbox", cgroupJoinFiles);
    words.add(orders.toString());
    return words;
  }

  /// Returns the orders that make a waiting shell execute `command`, which is bubblewrap. They have
  /// three lines: an `exec` that only opens the files on their descriptors, the `ulimit` commands,
  /// and the `exec` of the command.
  ///
  /// @param inputs up to four files, which the command receives as descriptors 3 and up
  static String orders(
      Files files, SandboxRequest request, List<Path> inputs, List<String> command) {

    return String.join(
        "\n",
        "exec "
            + BwrapOptions.STATUS_DESCRIPTOR
            + "> "
            + ShellWords.literal(files.status().toString())
            + " "
            + BwrapOptions.OPTIONS_DESCRIPTOR
            + "< "
            + ShellWords.literal(files.options().toString())
            + " "
            + BwrapOptions.FILTER_DESCRIPTOR
            + "< "
            + ShellWords.literal(files.filter().toString())
            + IntStream.range(0, inputs.size())
                .mapToObj(i ->
                    " " + (FIRST_INPUT + i) + "< " + ShellWords.literal(inputs.get(i).toString()))
                .collect(Collectors.joining()),
        processLimits(request),
        "exec " + ShellWords.literals(command),
        "");
  }

  /// The orders for a waiting shell that is already confined: execute `command` in `folder`.
  static String orders(
      SandboxRequest request, Path folder, Map<String, String> environment, List<String> command) {
    return String.join(
        "\n",
        "cd " + ShellWords.literal(folder.toString()) + " || exit 97",
        processLimits(request),
        export(environment),
        "exec " + ShellWords.literals(command),
        "");
  }

  /// Returns the `ulimit` commands. The kernel kills a process that exceeds its CPU time or file
  /// size, and only its parent learns why. So the CPU time is more than all of the machine's cores
  /// can use within the time limit, and the file size is limited only while an environment is
  /// unpacked, where `tar` reports it.
  private static String processLimits(SandboxRequest request) {
    SandboxLimits limits = request.limits();
    long cores = Math.max(limits.wholeCores(), VisibleLimits.machineCores());
    long seconds =
        Math.ceilDiv(limits.timeMillis(), TimeUnit.SECONDS.toMillis(1)) * cores + SPARE_SECONDS;
    boolean unpacks = request.software().filter(EnvironmentFolder::writable).isPresent();
    return "{ ulimit -c 0; ulimit -n %d; ulimit -t %d; %s} 2> /dev/null"
        .formatted(
            SupervisedProcess.OPEN_FILES,
            seconds,
            unpacks ? "ulimit -f " + EnvironmentFolder.MAX_BYTES / BLOCK_BYTES + "; " : "");
  }

  /// Returns an `export` command for the variables, or the no-op `:` if there are none.
  private static String export(Map<String, String> environment) {
    return (environment.isEmpty() ? ":" : "export ")
        + ShellWords.literals(
            environment.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList());
  }

  /// Returns the line that tells `init.sh`, the first process of a reusable sandbox, to run one
  /// program. It has the form `begin; (PROLOGUE; run COMMAND); finish $? WRAPPER_ARGUMENTS`, where
  /// the prologue sets the program's variables. `init.sh` defines the three functions: `begin`
  /// opens the run's standard error, `run` executes the program, and `finish` prints its status.
  static String reusableRunCommand(SandboxRequest request, Optional<CommandWrapper> wrapper) {
    String prologue = export(BwrapOptions.environment(request));
    List<String> command = request.command();
    // A program in a container image may be started by a *supervisor*, a tool from the host that
    // must not see the program's variables. For an image, the prologue above therefore exports them
    // under substitute names (see `ImageStart`). Without a supervisor, the program is executed
    // directly, so the prologue is replaced by one that uses the real names.
    if (request.image().filter(image -> image.supervisor().isEmpty()).isPresent()) {
      prologue = ImageStart.RESET_ENVIRONMENT_SCRIPT + "; " + export(request.environment());
    } else if (request.image().isPresent()) {
      command = ImageStart.supervised(request);
    }
    return "begin; ("
        + prologue
        + "; run "
        + ShellWords.literals(command)
        + "); finish $? "
        + ShellWords.literals(wrapper.map(CommandWrapper::arguments).orElse(List.of()))
        + "\n";
  }

  /// Wraps `command` so that it is executed only once the sandbox is fully set up.
  static List<String> afterSandboxSetup(Path shell, List<String> command) {
    List<String> words = new ArrayList<>(List.of(shell.toString(), "-c", GATE, "sandbox"));
    words.addAll(command);
    return words;
  }

  /// The command that joins `cgroup` and then executes `command`, without a sandbox.
  static List<String> unsandboxedCommand(Path shell, Cgroup cgroup, List<String> command) {
    List<String> words = joinCommand(shell, JOIN + EXEC_COMMAND, "program", cgroup.procsFiles());
    words.addAll(command);
    return words;
  }

  /// Returns the command line `SHELL -c SCRIPT NAME COUNT FILES...`, which is what [#JOIN] expects.
  /// `name` becomes the script's `$0`. The caller appends any further arguments.
  private static List<String> joinCommand(
      Path shell, String script, String name, List<Path> cgroupJoinFiles) {
    List<String> words = new ArrayList<>(List.of(shell.toString(), "-c", script, name));
    words.add(Integer.toString(cgroupJoinFiles.size()));
    cgroupJoinFiles.forEach(file -> words.add(file.toString()));
    return words;
  }
}
