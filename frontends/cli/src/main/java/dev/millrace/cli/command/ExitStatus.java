package dev.millrace.cli.command;

/// The exit statuses of a command.
public final class ExitStatus {
  /// Everything was done.
  public static final int DONE = 0;

  /// Something failed, and standard error says what. A check such as `health` also exits with this
  /// status if it finds a problem, which it prints on standard output.
  public static final int FAILED = 1;

  /// The process that was reading the output closed the pipe. Other tools exit with the same status
  /// after SIGPIPE.
  public static final int READER_GONE = 141;

  /// The command line itself was wrong.
  public static final int WRONG_USAGE = 2;

  private ExitStatus() {}
}
