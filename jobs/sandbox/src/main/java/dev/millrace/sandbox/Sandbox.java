package dev.millrace.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Runs foreign programs isolated from everything else on this machine. Thread-safe.
public interface Sandbox {
  /// The result of the sandbox's self-test on this machine. The first call runs the test, which
  /// takes about a second. A complete report is kept. An incomplete report is kept for ten seconds,
  /// so a repair takes effect without a restart.
  SandboxReport report();

  /// Starts a program. The caller must close the result.
  ///
  /// This does not fail for a program that does not exist, may not be executed or is for another
  /// machine. Such a program ends with status 127 or 126, as in a shell, and its standard error
  /// says why.
  ///
  /// @throws dev.millrace.base.MillraceException SANDBOX_INCOMPLETE with the remedy, when the
  ///   report is incomplete and the order requires a sandbox; NO_SUCH_FILE, ACCESS_DENIED when a
  ///   file of the order cannot be shown; IO_ERROR when the machine cannot start a process
  RunningProgram start(SandboxRequest request);

  /// Starts one of the many runs of a user's command. It may get the sandbox of an earlier run of
  /// its job, but finds no file or process of that run. Its process ids differ from other runs'.
  default RunningProgram start(SandboxRequest request, CommandRun run) {
    return start(run.wrapped(request));
  }

  /// Ends the sandboxes that wait for further runs of a job. Otherwise they end within seconds.
  default void endJob(String job) {}

  /// The place for each [ReadOnlyFolder]. The user of the programs can enter it, and no other user.
  /// It is made when it is missing. The caller empties and removes it, because it may hold a mount.
  ///
  /// @throws dev.millrace.base.MillraceException IO_ERROR
  Path viewFolder();

  /// Makes an empty folder for an [EnvironmentFolder]. It belongs to the user of the programs, and
  /// no other user can reach it. The caller removes it with [Folders#remove]. Otherwise it ends
  /// with the sandbox.
  ///
  /// @throws dev.millrace.base.MillraceException IO_ERROR
  Path newEnvironmentFolder();

  /// The mount point that this sandbox gives to its [DiskScratch]. Only this process and its
  /// programs can reach it.
  ///
  /// @throws dev.millrace.base.MillraceException IO_ERROR; SANDBOX_INCOMPLETE as [#start] does
  default Path scratchMountPoint() {
    throw new IllegalStateException("bug: this sandbox has no scratch on a disk");
  }

  /// The folders of this machine that programs can read in addition to the system's.
  default List<Path> sharedFolders() {
    return List.of();
  }

  /// Where this machine has a tool that the sandbox hides from programs.
  ///
  /// @param tool a name, or an absolute path
  default Optional<Path> hidden(String tool) {
    return Optional.empty();
  }
}
