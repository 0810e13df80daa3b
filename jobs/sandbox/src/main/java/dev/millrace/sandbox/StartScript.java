package dev.millrace.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The shell script with which an attempt starts, before the shell is replaced by the program. It
/// joins the control groups, so the limits apply from the program's first instruction on.
///
/// In a sandbox it then waits for a line on its standard input. Meanwhile a file with its orders is
/// written, and the script continues with them: the kernel's limits for each single process (a
/// tighter limit stays in force), the files for bubblewrap at its descriptors, and the command to
/// execute. If the process that started the shell dies, the line never comes and the shell ends.
final class StartScript {
  private static final String JOIN =
      """
      { ulimit -c 0; ulimit -n 1024; } 2> /dev/null
      groups=$1
      shift
      while [ "$groups" -gt 0 ]; do
        echo 0 > "$1" || exit 97
        shift
        groups=$((groups - 1))
      done
      """;

  private static final String WAIT =
      """
      read -r line || exit 97
      . "$1"
      """;

  /// Continues when the filter applies to the first process inside. bubblewrap starts the program
  /// first. Only then does it close the files that it needed for the set-up, and apply the filter
  /// to itself. Until then a program could take control of that process, which has no filter. When
  /// a test omits the filter or the namespace, there is nothing to wait for.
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

  private static final String BECOME = "exec \"$@\"\n";

  /// The line that ends the wait.
  static final String GO = "go\n";

  /// The unit of `ulimit -f`.
  private static final int BLOCK_BYTES = 512;

  /// With this spare size, a file reaches the limit of its file system first. A program can handle
  /// that limit, but this one kills it.
  private static final long FILE_SPARE_BYTES = ByteUnits.MIB;

  /// The normal time limit applies first. This one is for a sandbox that is no longer watched.
  private static final long SPARE_SECONDS = 60;

  private static final int FIRST_INPUT = 3;

  private StartScript() {}

  /// The files that an attempt reads and writes, besides its standard streams.
  ///
  /// @param orders the text of [#orders]
  /// @param status written by bubblewrap
  /// @param options read by bubblewrap
  record Files(Path orders, Path status, Path options, Path filter) {}

  /// The command that joins cgroups, waits, and then follows the file `orders`.
  static List<String> waiting(Path shell, List<Path> joins, Path orders) {
    List<String> words = begin(shell, JOIN + WAIT, "sandbox", joins);
    words.add(orders.toString());
    return words;
  }

  /// The orders for a waiting shell: execute `command`.
  ///
  /// @param inputs up to four files, which it gets as the descriptors from 3 on
  static String orders(
      Files files, SandboxRequest request, List<Path> inputs, List<String> command) {

    return String.join(
        "\n",
        "exec "
            + BwrapOptions.STATUS_DESCRIPTOR
            + "> "
            + quoted(files.status().toString())
            + " "
            + BwrapOptions.OPTIONS_DESCRIPTOR
            + "< "
            + quoted(files.options().toString())
            + " "
            + BwrapOptions.FILTER_DESCRIPTOR
            + "< "
            + quoted(files.filter().toString())
            + IntStream.range(0, inputs.size())
                .mapToObj(i -> " " + (FIRST_INPUT + i) + "< " + quoted(inputs.get(i).toString()))
                .collect(Collectors.joining()),
        processLimits(request),
        "exec " + quoted(command.stream()),
        "");
  }

  /// The orders for a waiting shell that is already confined: execute `command` in `folder`.
  static String orders(
      SandboxRequest request, Path folder, Map<String, String> environment, List<String> command) {
    return String.join(
        "\n",
        "cd " + quoted(folder.toString()) + " || exit 97",
        processLimits(request),
        export(environment),
        "exec " + quoted(command.stream()),
        "");
  }

  private static String processLimits(SandboxRequest request) {
    SandboxLimits limits = request.limits();
    long blocks = (request.fileBytes() + FILE_SPARE_BYTES) / BLOCK_BYTES;
    double cpuMillis = limits.timeMillis() * Math.max(1, limits.cores());
    long seconds = TimeUnit.MILLISECONDS.toSeconds((long) cpuMillis) + SPARE_SECONDS;
    return "{ ulimit -f " + blocks + "; ulimit -t " + seconds + "; } 2> /dev/null";
  }

  private static String export(Map<String, String> environment) {
    return (environment.isEmpty() ? ":" : "export ")
        + quoted(
            environment.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()));
  }

  /// The command with which `init.sh` makes one run.
  static String run(SandboxRequest request, Optional<CommandWrapper> wrapper) {
    String prologue = export(BwrapOptions.environment(request));
    List<String> command = request.command();
    if (request.image().filter(image -> image.supervisor().isEmpty()).isPresent()) {
      prologue = ImageStart.UNSET + "; " + export(request.environment());
    } else if (request.image().isPresent()) {
      command = ImageStart.supervised(request);
    }
    return "begin; ("
        + prologue
        + "; run "
        + quoted(command.stream())
        + "); finish $? "
        + quoted(wrapper.stream().flatMap(steps -> steps.arguments().stream()))
        + "\n";
  }

  /// The text of a script in the jar.
  static String resource(String name) {
    try (InputStream in =
        Objects.requireNonNull(StartScript.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A command that executes `command` inside a sandbox when the sandbox is complete.
  static List<String> gated(Path shell, List<String> command) {
    List<String> words = new ArrayList<>(List.of(shell.toString(), "-c", GATE, "sandbox"));
    words.addAll(command);
    return words;
  }

  /// The command that joins `group` and then executes `command`, without a sandbox.
  static List<String> plain(Path shell, ControlGroup group, List<String> command) {
    List<String> words = begin(shell, JOIN + BECOME, "program", group.joins());
    words.addAll(command);
    return words;
  }

  private static List<String> begin(Path shell, String script, String name, List<Path> joins) {
    List<String> words = new ArrayList<>(List.of(shell.toString(), "-c", script, name));
    words.add(Integer.toString(joins.size()));
    joins.forEach(file -> words.add(file.toString()));
    return words;
  }

  private static String quoted(Stream<String> words) {
    return words.map(StartScript::quoted).collect(Collectors.joining(" "));
  }

  /// The word, quoted for a shell.
  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
