package dev.millrace.cli.command;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.tables.TextFile;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// Reads a password without showing it.
public final class Passwords {
  private static final int MAX_BYTES = 4096;

  private Passwords() {}

  /// Reads the first line of standard input if `--password-stdin` is given, and otherwise prompts
  /// for the password.
  public static String read(Arguments arguments, Session session) {
    String password =
        arguments.flag("--password-stdin") ? firstLine(session.terminal().in()) : prompt(session);
    if (password.isEmpty()) {
      throw new UsageException("the password is empty: enter it");
    }
    return password;
  }

  /// Reads a password only if `--password-stdin` is given.
  public static Optional<String> readIfFromStdin(Arguments arguments, Session session) {
    return arguments.flag("--password-stdin")
        ? Optional.of(read(arguments, session))
        : Optional.empty();
  }

  private static String prompt(Session session) {
    Console console = session.console();
    if (console == null) {
      throw new UsageException(
          "can't prompt for a password without a terminal: add --password-stdin");
    }
    char[] typed = console.readPassword("Password: ");
    return typed == null ? "" : new String(typed);
  }

  /// Reads a secret, such as a password, a token or a webhook URL, from the first line of standard
  /// input. The line terminator is removed.
  public static String firstLine(InputStream in) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
        if (line.size() == MAX_BYTES) {
          throw new UsageException(
              "standard input: its first line is longer than "
                  + MAX_BYTES
                  + " bytes: check what you are piping to this command");
        }
        line.write(b);
      }
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "standard input: " + e.getMessage() + ": run the command again", e);
    }
    return TextFile.decode("standard input", line.toByteArray()).replaceFirst("\r$", "");
  }
}
