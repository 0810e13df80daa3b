package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.base.Id128;

/// Identifies a command, so that the catalog executes it only once however often it is sent.
///
/// @param session the sending process's session. The upper half is the number of sessions that the
///   catalog had opened when this one started ([CatalogQuery.CountSessions]), and the lower half is
///   random. The upper half lets the catalog tell a new session from an old one that it has dropped
/// @param number the command's sequence number in its session, starting at 1
/// @param unanswered the lowest number that the process may still resend. The catalog can forget
///   the outcomes of earlier commands
public record CommandId(Id128 session, long number, long unanswered) {
  /// The maximum span of a session's outstanding command numbers. The catalog keeps the outcomes of
  /// at most this many commands per session.
  public static final int WINDOW = 4_096;

  public CommandId {
    Check.that(session.high() >= 0, "session %s", session);
    Check.that(
        unanswered > 0 && number >= unanswered && number - unanswered < WINDOW,
        "command %d, unanswered from %d on",
        number,
        unanswered);
  }
}
