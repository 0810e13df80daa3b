package dev.millrace.sandbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The steps that follow a command whose result is its standard output: waiting for its
/// [BackgroundProcesses], and listing the files that it left in its working folder. In a
/// [ReusableSandbox] the first process performs these steps. Otherwise a shell that wraps the
/// command does.
///
/// Either way, reports go to the run's standard error. Each report is a zero byte, [#MARK], a name
/// and another zero byte. An empty name asks the worker to call [RunningProgram#awaitBackground].
///
/// @param okStatuses the statuses that count as success, besides 0
/// @param maxNames the number of files to report
public record CommandWrapper(List<Integer> okStatuses, int maxNames) {
  public static final String MARK = "millrace-left:";

  /// Defines the shell function `_settle`, which returns when the command's background processes
  /// are done. It reports on descriptor 3, unless the script is alone in a namespace with the first
  /// process.
  public static final String SETTLE =
      """
      _settle() {
        set -- /proc/[0-9]*
        [ $# = 2 ] || (printf '\\0%s\\0' >&3; exec %s)
      } 2> /dev/null
      """
          .formatted(MARK, BackgroundProcesses.HOLD);

  private static final String LIST_FILES = listFiles("*", "* out/*");

  /// The shell's own standard error is closed, because it would report a signal there.
  private static final String SCRIPT =
      SETTLE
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

  /// The definitions that `init.sh` needs for these steps.
  static final String FOR_INIT =
      LIST_FILES + "mark='" + MARK + "' hold=\"" + BackgroundProcesses.HOLD + "\"\n";

  public CommandWrapper {
    okStatuses = List.copyOf(okStatuses);
  }

  /// Shell code that notes the files that exist before the command, and defines `_list_files
  /// MAX_NAMES`, which prints the reports of the others. Hidden files and empty folders are left
  /// out, because the scratch folder is also the command's `HOME`.
  ///
  /// @param before the patterns to search before the command
  /// @param after the patterns to search afterwards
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

  /// The accepted statuses, each between spaces, and the number of files to report.
  List<String> arguments() {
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
    if (image.isPresent()) {
      words.addAll(image.get().supervisor());
      return request.in(image.get().withSupervisor(words));
    }
    words.addAll(request.command());
    return request.withCommand(words);
  }
}
