package dev.millrace.sandbox.supervision;

import dev.millrace.base.Text;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.cgroup.StopCause;

/// Classifies how a sandboxed program ended, for example by exiting, by a signal or at a limit,
/// from what was observed of its processes. Pure.
final class ExitClassifier {
  /// The facts observed after a program has ended.
  ///
  /// @param status the exit status of the outermost process. A status above 128 means that a signal
  ///   ended this process or the one that it waited for
  /// @param ran whether the sandbox was set up and the program was executed
  /// @param ranOutOfMemory whether the kernel killed a process because the cgroup had reached its
  ///   memory limit. This can happen even if `cause` is `NONE`
  /// @param stderrHead the beginning of standard error, which explains why the program didn't start
  record Observation(
      int status, boolean ran, StopCause cause, boolean ranOutOfMemory, String stderrHead) {}

  private static final int SIGNAL_STATUS_BASE = 128;
  private static final int LAST_SIGNAL = 64;
  private static final int SIGKILL = 9;

  private ExitClassifier() {}

  static SandboxEnd classify(Observation observed, SandboxLimits limits) {
    if (observed.cause() == StopCause.OUT_OF_TIME) {
      return new SandboxEnd.OutOfTime(limits.timeMillis());
    }
    // Files in memory count towards both limits, and more memory wouldn't help them.
    if (observed.cause() == StopCause.OUT_OF_SCRATCH) {
      return new SandboxEnd.OutOfScratch();
    }

    if (observed.ranOutOfMemory() || observed.cause() == StopCause.OUT_OF_MEMORY) {
      return new SandboxEnd.OutOfMemory(limits.memoryBytes());
    }
    if (observed.cause() == StopCause.OUT_OF_PROCESSES) {
      return new SandboxEnd.OutOfProcesses();
    }
    if (observed.cause() == StopCause.KILLED) {
      return new SandboxEnd.Signalled(SIGKILL);
    }
    boolean signalled =
        observed.status() > SIGNAL_STATUS_BASE
            && observed.status() <= SIGNAL_STATUS_BASE + LAST_SIGNAL;
    if (signalled) {
      return new SandboxEnd.Signalled(observed.status() - SIGNAL_STATUS_BASE);
    }
    return observed.ran()
        ? new SandboxEnd.Exited(observed.status())
        : neverRan(observed.stderrHead());
  }

  private static SandboxEnd neverRan(String stderrHead) {
    String line = stderrHead.lines().findFirst().orElse("it ended without a message");
    return new SandboxEnd.Refused(Text.printable(line));
  }
}
