package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.cli.CommandLine;
import dev.millrace.cli.command.Terminal;
import dev.millrace.monitor.ParentWatchdog;

/// The main class of Millrace.
public final class Main {
  private Main() {}

  /// Runs one command and ends the process with its exit status.
  public static void main(String[] args) {
    // The variable is set if `millrace local` started this process, which must then exit with it.
    String owner = System.getenv(ParentWatchdog.OWNER_PID_VARIABLE);
    if (owner != null) {
      ParentWatchdog.watchOwner(Long.parseLong(owner));
    }
    int status = run(args);
    // Everything is already flushed and closed. Use halt, because System.exit would first search
    // every jar for a logger.
    Runtime.getRuntime().halt(status);
  }

  /// Runs one command and returns its exit status.
  static int run(String... args) {
    return CommandLine.run(args, new HomeAccess(Clock.system()));
  }

  /// Runs one command with other streams and variables than those of this process.
  public static int run(Terminal terminal, String... args) {
    return CommandLine.run(args, new HomeAccess(Clock.system()), terminal);
  }
}
