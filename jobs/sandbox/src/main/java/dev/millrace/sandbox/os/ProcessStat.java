package dev.millrace.sandbox.os;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The state of one process, as read from `/proc`. See proc_pid_stat(5).
///
/// @param childCpuNanos the CPU time of the children that the process has waited for
public record ProcessStat(
    long id,
    String name,
    char state,
    long parent,
    long session,
    long ownCpuNanos,
    long childCpuNanos,
    int threads) {
  /// Linux reports times in hundredths of a second.
  private static final long TICK_NANOS = 10_000_000;

  /// The `NSpid` line lists the process's id in each PID namespace, from the outermost to its own.
  /// This matches a line with several ids of which the last is 1, such as `NSpid: 4711 1`.
  private static final Pattern FIRST_IN_NAMESPACE = Pattern.compile("(?md)^NSpid:\\t.*\\t1$");

  private static final Pattern MAX_OPEN_FILES = Pattern.compile("Max open files +\\d+ +(\\d+)");

  private static final Pattern NUMBER = Pattern.compile("(?md)^(\\w+):\\s+(\\d{1,15})(?: kB)?$");

  /// Reads the state of a process, or returns empty if the process is gone.
  public static Optional<ProcessStat> of(long id) {
    String line = read(id, "stat");
    // The line begins like `4711 (python3) S 4700`, and the name may itself contain spaces and
    // parentheses. `field` takes the field numbers of the manual page, in which the state is 3.
    int nameEnd = line.lastIndexOf(')');
    if (nameEnd < 0) {
      return Optional.empty();
    }
    String[] fields = line.substring(nameEnd + 2).split(" ", -1);
    IntToLongFunction field = number -> Long.parseLong(fields[number - 3]);
    return Optional.of(
        new ProcessStat(
            id,
            line.substring(line.indexOf('(') + 1, nameEnd),
            fields[0].charAt(0),
            field.applyAsLong(4),
            field.applyAsLong(6),
            (field.applyAsLong(14) + field.applyAsLong(15)) * TICK_NANOS,
            (field.applyAsLong(16) + field.applyAsLong(17)) * TICK_NANOS,
            (int) field.applyAsLong(20)));
  }

  public static List<ProcessStat> of(List<Long> ids) {
    return ids.stream().flatMap(id -> of(id).stream()).toList();
  }

  /// The hard limit on this process's open files, or `Long.MAX_VALUE` if it is unknown.
  public static long maxOpenFilesOfThisProcess() {
    Matcher line = MAX_OPEN_FILES.matcher(read(ProcessHandle.current().pid(), "limits"));
    return line.find() ? Long.parseLong(line.group(1)) : Long.MAX_VALUE;
  }

  public long cpuNanos() {
    return ownCpuNanos + childCpuNanos;
  }

  /// Whether the process has exited, and is only waiting to be reaped by its parent.
  public boolean isDead() {
    return (state == 'Z' || state == 'X') && threads <= 1;
  }

  /// Whether this is process 1 of a PID namespace nested in the node's namespace.
  public boolean isFirstInNamespace() {
    return FIRST_IN_NAMESPACE.matcher(read("status")).find();
  }

  /// Parses one of the process's `/proc` files with lines such as `RssAnon: 120 kB`, dropping the
  /// units.
  public Map<String, Long> readNumericFields(String file) {
    Map<String, Long> numbers = new HashMap<>();
    Matcher line = NUMBER.matcher(read(file));
    while (line.find()) {
      numbers.put(line.group(1), Long.parseLong(line.group(2)));
    }
    return numbers;
  }

  /// Reads one of the process's `/proc` files, or returns an empty string if that fails.
  public String read(String file) {
    return read(id, file);
  }

  static String read(long id, String file) {
    try {
      return new String(Files.readAllBytes(Path.of("/proc/" + id, file)), UTF_8);
    } catch (IOException _) {
      return "";
    }
  }
}
