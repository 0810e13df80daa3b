package dev.millrace.cli.command;

import dev.millrace.base.MillraceException;
import java.util.function.Supplier;

/// The command line is wrong. The exit status is 2. The message has the form `why: what to do`.
public final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean complete;

  public UsageException(String message) {
    this(message, false);
  }

  private UsageException(String message, boolean complete) {
    super(message);
    this.complete = complete;
  }

  /// Returns a usage error whose message is printed unchanged, without a pointer to the command's
  /// help page. Use it where that page wouldn't help, as for the options of a program that a job
  /// runs. The message has the form `what: why: what to do`.
  public static UsageException ofProgram(String message) {
    return new UsageException(message, true);
  }

  /// Runs a parser of typed text, and reports its failure as wrong usage.
  public static <T> T parsing(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (MillraceException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// Whether the message is complete, so that no help page needs to be mentioned.
  public boolean hasCompleteMessage() {
    return complete;
  }
}
