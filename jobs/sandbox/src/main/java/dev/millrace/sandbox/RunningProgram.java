package dev.millrace.sandbox;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A program that was started. Thread-safe, but only one thread may use each stream. That should be
/// a platform thread, because a virtual one can block its carrier there.
///
/// Read both outputs, because a program waits when a pipe is full. Writing to a program that has
/// closed its input fails with an `IOException`, which does not mean that the program failed.
public interface RunningProgram extends AutoCloseable {
  OutputStream stdin();

  InputStream stdout();

  InputStream stderr();

  /// Waits for the end. When this returns, no process of the program is left.
  ///
  /// @throws dev.millrace.base.MillraceException INTERRUPTED when this thread is interrupted; what
  ///   its scratch on a disk has failed with
  SandboxEnd await();

  /// Waits until the program runs [BackgroundProcesses#HOLD] and its other processes have exited or
  /// are idle, and then lets it continue. Returns early if the program ends.
  ///
  /// @param outputWaits whether the caller is currently holding up the program's standard output
  /// @return the names of the idle processes, which were killed
  default List<String> awaitBackground(BooleanSupplier outputWaits) {
    return List.of();
  }

  /// Whether its `/tmp` is a [DiskScratch.Folder].
  default boolean scratchOnDisk() {
    return false;
  }

  /// Whether one of its processes or threads could not start because of its limit. Known after the
  /// end.
  default boolean reachedProcessLimit() {
    return false;
  }

  /// Kills all processes of the program immediately, whatever they did to escape. Does nothing when
  /// the program has ended.
  void kill();

  /// Sends SIGTERM to the program's processes, and returns. Those that are left five seconds later
  /// are killed. However the program then exits, its end is that of [#kill]. A program that reaches
  /// its time limit gets the same signals.
  default void terminate() {
    kill();
  }

  /// Whether it has reached its time limit. It may still be handling SIGTERM.
  default boolean isOutOfTime() {
    return false;
  }

  /// Stops all its processes until [#resume]. Usually returns within milliseconds, when they have
  /// stopped. Returns after a second if one of them waits for a disk. The pause does not count
  /// towards the time limit.
  ///
  /// @throws dev.millrace.base.MillraceException UNAVAILABLE when this machine has no freezer
  void pause();

  void resume();

  /// Lets its time limit begin again, for a program that was started before its work.
  ///
  /// @return false when it has ended, or is being ended
  default boolean restartTime() {
    return false;
  }

  /// The processor time of all its processes so far, including children that have ended.
  long cpuNanos();

  /// The memory that it uses now, including scratch files but not the page cache. It is 0 after the
  /// end, and when the machine doesn't report it.
  default long memoryBytes() {
    return 0;
  }

  /// The most memory that it used at the same time, including scratch files; 0 when the machine
  /// doesn't report it. Earlier runs in the same sandbox count too.
  long memoryPeakBytes();

  /// Kills the program if it still runs, waits for its end, and removes what it left. Idempotent.
  @Override
  void close();
}
