package dev.millrace.cli.command;

/// A command of the command line. Each instance is used for a single invocation.
public interface Command {
  /// Defines the options and arguments of the command.
  default void define(Syntax syntax) {}

  /// Runs the command. A failure that affects only one of several items goes to [Session#report].
  /// Any other failure is thrown.
  void run(Arguments arguments, Session session);
}
