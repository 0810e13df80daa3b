package dev.millrace.sandbox.supervision;

import dev.millrace.sandbox.CommandWrapper;
import dev.millrace.sandbox.RunningProgram.IdleProcess;
import dev.millrace.sandbox.os.ProcessStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Waits for the background processes that a shell command leaves behind, for as long as they are
/// working. After `tee >(gzip > out.gz)`, the shell exits while `gzip` is still writing, and
/// killing `gzip` would truncate the file. After `redis-server &`, however, waiting would never
/// end.
///
/// To keep the sandbox alive, the wrapper script around the command runs [CommandWrapper#HOLD], a
/// very long `sleep`. This class watches the other processes until they have exited or have all
/// been idle for two seconds (ten if one of them reads a pipe). It then kills any that remain, and
/// finally kills the `sleep`, which lets the script finish. The command's time limit still applies.
public final class BackgroundProcesses {
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /// Activity is judged over a window of this many polls, which is two seconds.
  private static final int POLLS_PER_WINDOW = 40;

  /// How many idle windows are allowed, instead of one, if any leftover process reads a pipe. The
  /// command's output may still be waiting in that pipe, as in `>(sleep 5; gzip > out.gz)`.
  private static final int PIPE_READER_WINDOWS = 5;

  /// The processes count as busy if together they use this much CPU time in a window, which is a
  /// tenth of one core. The timers of an idle daemon use less.
  private static final long BUSY_CPU_NANOS = POLLS_PER_WINDOW * PAUSE_NANOS / 10;

  /// Matches `/proc/PID/wchan`, the kernel function in which a process sleeps, if the process is
  /// waiting to read a stored file through FUSE.
  private static final Pattern FILE_WAIT =
      Pattern.compile("request_wait_answer|fuse|folio|page_bit|lock_page");

  private static final int FIRST_OWN_DESCRIPTOR = 3;
  private static final int MAX_INSPECTED_DESCRIPTORS = 256;

  private final SupervisedProcess supervised;
  private final BooleanSupplier ended;
  private final BooleanSupplier outputIsBlocked;

  /// @param ended whether the sandboxed program has ended
  /// @param outputIsBlocked whether the node is currently holding up the program's standard output
  public BackgroundProcesses(
      SupervisedProcess supervised, BooleanSupplier ended, BooleanSupplier outputIsBlocked) {
    this.supervised = supervised;
    this.ended = ended;
    this.outputIsBlocked = outputIsBlocked;
  }

  /// What the leftover processes have done so far.
  ///
  /// @param writtenBytes by process id. A process that has written nothing is left out
  private record Progress(long cpuNanos, Map<Long, Long> writtenBytes) {
    static Progress of(List<ProcessStat> processes) {
      Map<Long, Long> written = new HashMap<>();
      // `wchar` in `/proc/PID/io` is the number of bytes that the process has written.
      processes.forEach(process ->
          written.put(process.id(), process.readNumericFields("io").getOrDefault("wchar", 0L)));
      written.values().removeIf(bytes -> bytes == 0);
      return new Progress(processes.stream().mapToLong(ProcessStat::cpuNanos).sum(), written);
    }

    /// Whether the processes have used much CPU time or written anything. The CPU total can also
    /// fall, because it no longer includes a process that has exited.
    boolean hasAdvancedSince(Progress earlier) {
      return Math.abs(cpuNanos - earlier.cpuNanos) >= BUSY_CPU_NANOS
          || !writtenBytes.equals(earlier.writtenBytes);
    }
  }

  /// Implements `RunningProgram.awaitBackground`. Returns the idle processes that were killed.
  public List<IdleProcess> await() {
    // Poll, with growing pauses, until the wrapper script has started its `sleep`.
    for (long pause = FIRST_PAUSE_NANOS;
        !ended.getAsBoolean();
        pause = Math.min(2 * pause, PAUSE_NANOS)) {
      Optional<ProcessStat> hold =
          supervised.members().stream()
              .filter(process ->
                  process.read("cmdline").endsWith("sleep\0" + CommandWrapper.HOLD_SECONDS + "\0"))
              .findFirst();
      if (hold.isPresent()) {
        List<ProcessStat> idle = awaitIdle(hold.get());
        if (supervised.isEnding()) {
          return List.of(); // Already being stopped: let the grace period run.
        }
        List<IdleProcess> killed =
            idle.stream()
                .map(process -> new IdleProcess(process.name(), mayHaveOutput(process)))
                .toList();
        idle.forEach(BackgroundProcesses::kill);
        kill(hold.get());
        return killed;
      }
      LockSupport.parkNanos(pause);
    }
    return List.of();
  }

  /// Waits until the leftover processes have exited or gone idle, and returns those that remain. A
  /// window counts as idle if they were active in fewer than half of its polls, used little CPU
  /// time, and wrote nothing.
  private List<ProcessStat> awaitIdle(ProcessStat hold) {
    List<ProcessStat> left = leftovers(hold);
    int idleWindows = 0;
    while (!left.isEmpty() && idleWindows < (readsPipe(left, hold) ? PIPE_READER_WINDOWS : 1)) {
      Progress before = Progress.of(left);
      int active = 0;
      for (int i = 0; i < POLLS_PER_WINDOW && !left.isEmpty(); i++) {
        LockSupport.parkNanos(PAUSE_NANOS);
        left = leftovers(hold);
        // A process that can't make progress isn't idle. It may be paused, or be waiting for the
        // node to read its output, for a core or for a disk.
        if (supervised.isPaused()
            || outputIsBlocked.getAsBoolean()
            || left.stream().anyMatch(BackgroundProcesses::isActive)) {
          active++;
        }
      }
      idleWindows =
          active >= POLLS_PER_WINDOW / 2 || Progress.of(left).hasAdvancedSince(before)
              ? 0
              : idleWindows + 1;
    }
    return left;
  }

  /// Lists the leftover processes. A listing can miss a process that is being reparented, so an
  /// empty result is checked again.
  private List<ProcessStat> leftovers(ProcessStat hold) {
    List<ProcessStat> left = list(hold);
    return left.isEmpty() ? list(hold) : left;
  }

  /// Returns the live processes in the sandbox, except `hold` (the `sleep` that keeps the sandbox
  /// alive) and its ancestors.
  private List<ProcessStat> list(ProcessStat hold) {
    Map<Long, ProcessStat> all = new TreeMap<>();
    supervised.members().forEach(process -> all.put(process.id(), process));
    ProcessStat ancestor = all.remove(hold.id());
    while (ancestor != null) {
      ancestor = all.remove(ancestor.parent());
    }
    return ended.getAsBoolean()
        ? List.of()
        : all.values().stream().filter(process -> !process.isDead()).toList();
  }

  /// Whether a process is runnable (R), waiting for a disk (D), or waiting for a stored file.
  private static boolean isActive(ProcessStat process) {
    return process.state() == 'R'
        || process.state() == 'D'
        || FILE_WAIT.matcher(process.read("wchan")).find();
  }

  /// Whether some process has a pipe as its standard input, other than the one that `hold` has.
  private static boolean readsPipe(List<ProcessStat> processes, ProcessStat hold) {
    // If even the standard input of `hold` can't be inspected, as can happen to root in a
    // container, assume that some process reads a pipe.
    return stdinTarget(hold).isEmpty()
        || processes.stream()
            .map(BackgroundProcesses::stdinTarget)
            .anyMatch(input -> input.startsWith("pipe:") && !input.equals(stdinTarget(hold)));
  }

  /// A process with a socket is taken for a server, which would never have ended. If the
  /// descriptors can't be inspected, the process may have output.
  private static boolean mayHaveOutput(ProcessStat process) {
    return !target(process, 1).equals("/dev/null")
        && IntStream.range(FIRST_OWN_DESCRIPTOR, MAX_INSPECTED_DESCRIPTORS)
            .noneMatch(descriptor -> target(process, descriptor).startsWith("socket:"));
  }

  private static String stdinTarget(ProcessStat process) {
    return target(process, 0);
  }

  private static String target(ProcessStat process, int descriptor) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.id() + "/fd/" + descriptor))
          .toString();
    } catch (IOException _) {
      return "";
    }
  }

  /// Kills a process, unless its id has been reused by a process in another Unix session.
  private static void kill(ProcessStat process) {
    ProcessStat.of(process.id())
        .filter(now -> now.session() == process.session())
        .flatMap(now -> ProcessHandle.of(now.id()))
        .ifPresent(ProcessHandle::destroyForcibly);
  }
}
