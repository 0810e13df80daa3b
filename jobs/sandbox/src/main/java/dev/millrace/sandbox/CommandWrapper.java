package dev.millrace.sandbox;

import dev.millrace.sandbox.files.HostTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Adds the follow-up work to a command whose result is its standard output: waiting for its
/// `BackgroundProcesses`, and listing the files that it left in its working folder. A shell script
/// does this work. In a `ReusableSandbox`, the script is the sandbox's first process. In other
/// sandboxes, it is a shell that wraps the command.
///
/// The script reports to the worker on standard error. Each report is a zero byte, [#MARK], a file
/// name and another zero byte. A report with an empty name asks the worker to call
/// [RunningProgram#awaitBackground].
///
/// @param okStatuses the exit statuses that count as success, besides 0
/// @param maxNames the maximum number of files to report
public record CommandWrapper(List<Integer> okStatuses, int maxNames) {
  public static final String MARK = "millrace-left:";

  /// Almost 25 days. The unusual number also identifies the `sleep` among the processes.
  public static final String HOLD_SECONDS = "2147483";

  /// The shell command that keeps the sandbox alive until it is killed. It expands to `/bin/sleep`,
  /// except in a container image, where the variable selects a copy of the host's `sleep`.
  private static final String HOLD =
      "${" + HostTools.PREFIX_VARIABLE + ":-/bin/}sleep " + HOLD_SECONDS;

  /// Defines the shell function `_settle`, which returns when the command's background processes
  /// are done. It returns at once if the only processes are the script and the sandbox's first
  /// process. Otherwise it sends a report with an empty name on descriptor 3, and runs [#HOLD], a
  /// very long `sleep`. The worker kills that `sleep` when the background processes are done.
  public static final String AWAIT_BACKGROUND_FUNCTION =
      """
      _settle() {
        set -- /proc/[0-9]*
        [ $# = 2 ] || (printf '\\0%s\\0' >&3; exec %s)
      } 2> /dev/null
      """
          .formatted(MARK, HOLD);

  /// Defines `_list_files` for the working folder and its subfolder `out`. That subfolder exists
  /// before the command starts, so only the files in it are reported.
  private static final String LIST_FILES = listFiles("*", "* out/*");

  /// The script that wraps the command. Its arguments are the two from [#arguments], followed by
  /// the command. It runs the command, waits for the background processes if the exit status counts
  /// as success, reports the new files, and exits with the command's status.
  ///
  /// The real standard error is kept on descriptor 3, for the command and the reports. The shell's
  /// own is discarded, because the shell would print a message there if a signal ended the command.
  private static final String SCRIPT =
      AWAIT_BACKGROUND_FUNCTION
          + LIST_FILES
          + """
          exec 3>&2 2> /dev/null
          _ok=$1 _most=$2
          shift 2
          (exec "$@" 2>&3 3>&-)
          _status=$?
          case $_ok in *" $_status "*) _settle ;; esac
          _list_files "$_most" >&3
          exit $_status
          """;

  /// The shell definitions that `init.sh`, the first process of a reusable sandbox, needs for the
  /// same work.
  public static final String INIT_SCRIPT_DEFINITIONS =
      LIST_FILES + "mark='" + MARK + "' hold=\"" + HOLD + "\"\n";

  public CommandWrapper {
    okStatuses = List.copyOf(okStatuses);
  }

  /// Returns shell code that records which files exist before the command, and defines `_list_files
  /// MAX_NAMES`, which prints a report for each new file. Hidden files and empty folders are left
  /// out, because the scratch folder is also the command's `HOME`.
  ///
  /// @param before the glob patterns to search before the command
  /// @param after the glob patterns to search afterwards
  public static String listFiles(String before, String after) {
    return """
    _before=
    for _name in %s; do _before=$_before//$_name//; done
    _list_files() {
      _room=$1
      for _name in %s; do
        case $_before in *"//$_name//"*) continue ;; esac
        if [ -d "$_name" ]; then
          _name=$_name/
          set -- "$_name"*
          [ -e "$1" ] || continue
        elif [ ! -f "$_name" ]; then
          continue
        fi
        printf '\\0%s%%s\\0' "$_name"
        [ $((_room -= 1)) -gt 0 ] || break
      done
    }
    """
        .formatted(before, after, MARK);
  }

  /// Returns the script's two arguments: the accepted statuses, each surrounded by spaces, and the
  /// maximum number of files to report.
  public List<String> arguments() {
    return List.of(
        okStatuses.stream().map(String::valueOf).collect(Collectors.joining(" ", " 0 ", " ")),
        Integer.toString(maxNames));
  }

  /// Returns `request` with a shell around its command.
  SandboxRequest wrap(SandboxRequest request) {
    Optional<ImageRoot> image = request.image();
    List<String> words =
        new ArrayList<>(image.isPresent() ? HostTools.command("sh") : List.of("/usr/bin/sh"));
    words.addAll(List.of("-c", SCRIPT, "sh"));
    words.addAll(arguments());
    // In a container image, the shell must not get the program's environment variables. So it
    // isn't put in front of the command, but in front of the image's supervisor, which is the list
    // of words that runs the command and is started without those variables.
    if (image.isPresent()) {
      words.addAll(image.get().supervisor());
      return request.withEnvironment(image.get().withSupervisor(words));
    }
    words.addAll(request.command());
    return request.withCommand(words);
  }
}
