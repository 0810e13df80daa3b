package dev.millrace.sandbox;

/// How a program ended. None of its processes is left.
public sealed interface SandboxEnd {
  /// The program ended by itself. As in a shell, 127 means that the program does not exist, and 126
  /// that it cannot be executed. Its standard error then says why.
  record Exited(int code) implements SandboxEnd {}

  /// The program was ended by a signal that this sandbox did not send, or by [RunningProgram#kill]
  /// (9). A program that itself exits with 129 to 192 looks the same, as in a shell.
  record Signalled(int signal) implements SandboxEnd {}

  /// The program or one of its processes was killed, because all together used more memory than
  /// allowed.
  record OutOfMemory(long limitBytes) implements SandboxEnd {}

  /// The program took longer than allowed and was ended.
  record OutOfTime(long limitMillis) implements SandboxEnd {}

  /// The program was killed because polling found too many processes and threads. Where a cgroup
  /// enforces the limit, `fork` fails instead.
  record OutOfProcesses() implements SandboxEnd {}

  /// The program had more scratch data than allowed, whether it was killed for that or had already
  /// exited.
  record OutOfScratch() implements SandboxEnd {}

  /// The sandbox could not be set up, so the program never ran.
  ///
  /// @param why a one-line explanation
  record Refused(String why) implements SandboxEnd {}
}
