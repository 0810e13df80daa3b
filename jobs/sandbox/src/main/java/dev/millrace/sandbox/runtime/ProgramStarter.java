package dev.millrace.sandbox.runtime;

import dev.millrace.base.SandboxLevel;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import java.nio.file.Path;

/// Starts sandboxed programs at one level of isolation: either in bubblewrap, or through a launcher
/// process on a machine without namespaces.
sealed interface ProgramStarter permits BubblewrapStarter, LandlockStarter {
  SandboxLevel level();

  Path shell();

  /// Starts a program. The caller must close the result.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_FILE, ACCESS_DENIED or INVALID_ARGUMENT
  ///   for a file of the request; IO_ERROR
  SupervisedProcess start(SandboxRequest request);
}
