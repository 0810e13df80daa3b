package dev.millrace.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Runs untrusted programs in isolation from everything else on this machine, as far as its sandbox
/// level allows. There is no isolation at the level `NONE`, or for an unsandboxed request.
/// Thread-safe.
public interface Sandbox {
  /// Returns the result of the sandbox's self-test on this machine. The first call runs the test,
  /// which takes about a second. A passing ("complete") report is cached until an explicit retest
  /// (`BubblewrapSandbox.retest`). A failing one is cached for ten seconds, so that a repair takes
  /// effect without a restart.
  SandboxReport report();

  /// Starts a program. The caller must close the result.
  ///
  /// This does not fail for a program that does not exist, may not be executed or is for another
  /// machine. Such a program ends with status 127 or 126, as in a shell, and its standard error
  /// says why.
  ///
  /// @throws dev.millrace.base.MillraceException SANDBOX_INCOMPLETE, with a remedy, if the report
  ///   is incomplete and the request requires a sandbox; NO_SUCH_FILE or ACCESS_DENIED if a file in
  ///   the request can't be exposed; IO_ERROR if the machine can't start a process
  RunningProgram start(SandboxRequest request);

  /// Starts one of the many runs of a user's command. The run may reuse the sandbox of an earlier
  /// run of its job, but sees none of that run's files or processes. With namespaces, each sandbox
  /// starts its process ids at a different number.
  default RunningProgram start(SandboxRequest request, CommandRun run) {
    return start(run.wrapped(request));
  }

  /// Stops the idle sandboxes that are kept for further runs of a job. Otherwise they stop by
  /// themselves within seconds.
  default void endJob(String job) {}

  /// Returns the parent folder for every [ReadOnlyFolder], creating it if necessary. The user that
  /// programs run as can enter it, but no other user can. The caller must empty and remove it,
  /// because it may contain a mount.
  ///
  /// @throws dev.millrace.base.MillraceException IO_ERROR
  Path readOnlyFolderParent();

  /// Creates an empty folder for an [EnvironmentFolder]. It belongs to the user that programs run
  /// as, and no other user can reach it. The caller removes it with `Folders.remove`, or else it is
  /// removed when the sandbox closes.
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

  /// Returns the path of a tool that is installed on this machine but hidden from sandboxed
  /// programs.
  ///
  /// @param tool a name, or an absolute path
  default Optional<Path> findHiddenTool(String tool) {
    return Optional.empty();
  }
}
