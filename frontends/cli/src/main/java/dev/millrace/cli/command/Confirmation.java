package dev.millrace.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

/// Asks the user before a command destroys data. Scripts pass `--yes` instead.
public final class Confirmation {
  private Confirmation() {}

  /// Whether a person can be asked.
  public static boolean isPossible(Session session) {
    return session.interactive() && !session.json();
  }

  /// Returns only if the user accepts `consequence`. Fails with PRECONDITION_FAILED if nobody can
  /// be asked.
  public static void require(Session session, String consequence) {
    if (!isPossible(session)) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          consequence + ": nothing was changed; add --yes if this is intended");
    }
    ask(session, consequence + ": type yes to continue", "it was not confirmed", "changed");
  }

  /// Prints `question`, and fails with CANCELLED unless the user types `yes`.
  ///
  /// @param refusal starts the error message
  /// @param verb completes "nothing was …"
  public static void ask(Session session, String question, String refusal, String verb) {
    session.flush();
    session.printNotice(question);
    try {
      var in = new BufferedReader(new InputStreamReader(session.terminal().in(), UTF_8));
      if (!"yes".equals(in.readLine())) {
        throw new MillraceException(ErrorCode.CANCELLED, refusal + ": nothing was " + verb);
      }
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR,
          "terminal: %s: nothing was %s; add --yes".formatted(e.getMessage(), verb),
          e);
    }
  }
}
