package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.HostTools;
import dev.millrace.sandbox.files.ImageFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Builds the commands that start a sandboxed program inside a container image (`ImageRoot`).
///
/// The program is started through [HostTools], which are copies of a few host programs such as
/// `sh`. The program's environment variables, such as `LD_PRELOAD` or `BASH_ENV`, must not affect
/// these tools, and must not appear on a command line. So each variable is passed under a neutral
/// name, as in `_v0='LD_PRELOAD=/lib/a.so'`. The last shell restores the real names just before it
/// executes the program.
final class ImageStart {
  /// Removes the variables of the [HostTools], and those that their shells have added. It also
  /// replaces the node's umask with Docker's.
  static final String RESET_ENVIRONMENT_SCRIPT =
      "umask 022; unset HOME SHELL PWD OLDPWD SHLVL _ " + HostTools.PREFIX_VARIABLE;

  private static final String NEUTRAL_NAME_PREFIX = "_v";

  /// The script for the sandbox's first process, a shell that runs the program as its child. The
  /// shell stays alive for two reasons: it adopts orphaned processes, and the program must not be
  /// process 1, which the kernel gives no default signal handling. The shell's own standard error
  /// goes to `/dev/null`, because it would print a message there if a signal killed the program.
  private static final String FIRST_PROCESS =
      "exec 3>&2 2> /dev/null; (exec 2>&3 3>&-; %s); exit $?";

  private ImageStart() {}

  /// Returns the environment for the [HostTools], including the program's variables under their
  /// neutral names. `HOME` and `SHELL` are set because bash would otherwise look up its user with
  /// the image's name service modules.
  static Map<String, String> variables(SandboxRequest request) {
    Map<String, String> variables = new TreeMap<>();
    new TreeMap<>(request.environment())
        .forEach((name, value) ->
            variables.put(NEUTRAL_NAME_PREFIX + variables.size(), name + "=" + value));
    variables.put("HOME", ImageFiles.SCRATCH);
    variables.put("SHELL", "/bin/sh");
    variables.put(HostTools.PREFIX_VARIABLE, HostTools.prefix());
    return variables;
  }

  /// The command of a sandbox that runs only this program.
  static List<String> firstProcess(SandboxRequest request) {
    return request.image().orElseThrow().supervisor().isEmpty()
        ? shell(FIRST_PROCESS.formatted(execScript(request)), request.command())
        : shell(FIRST_PROCESS.formatted("exec \"$@\""), supervised(request));
  }

  /// Returns the command of the image's supervisor (a host tool that runs the program), followed by
  /// the command line with which it starts the program.
  static List<String> supervised(SandboxRequest request) {
    List<String> words = new ArrayList<>(request.image().orElseThrow().supervisor());
    words.addAll(shell(execScript(request), request.command()));
    return words;
  }

  /// Returns the script that restores the program's variables and executes its arguments. The
  /// script copies the neutral variables into its first arguments, unsets the variables, exports
  /// those arguments, and then shifts them away. For one variable, it is:
  ///
  /// ```
  /// set -- "$_v0" "$@"; umask 022; unset HOME … _v0; export "${1}"; shift 1; exec "$@"
  /// ```
  private static String execScript(SandboxRequest request) {
    int count = request.environment().size();
    if (count == 0) {
      return RESET_ENVIRONMENT_SCRIPT + "; exec \"$@\"";
    }
    return "set -- %s \"$@\"; %s %s; export %s; shift %s; exec \"$@\""
        .formatted(
            numbered("\"$" + NEUTRAL_NAME_PREFIX + "%d\"", 0, count),
            RESET_ENVIRONMENT_SCRIPT,
            numbered(NEUTRAL_NAME_PREFIX + "%d", 0, count),
            numbered("\"${%d}\"", 1, count),
            count);
  }

  private static String numbered(String pattern, int first, int count) {
    return IntStream.range(first, first + count)
        .mapToObj(number -> pattern.replace("%d", Integer.toString(number)))
        .collect(Collectors.joining(" "));
  }

  private static List<String> shell(String script, List<String> arguments) {
    List<String> words = new ArrayList<>(HostTools.command("sh", "-c", script, "sandbox"));
    words.addAll(arguments);
    return words;
  }
}
