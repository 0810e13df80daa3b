package dev.millrace.catalog.state;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.catalog.state.CatalogCore.Outcome;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.wire.FeatureFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Deduplicates the commands of one log entry, so that a command that its sender resends is
/// executed only once. Each sending process has a `Session`, which remembers the outcomes of its
/// recent commands. Not thread-safe.
///
/// The catalog counts the sessions that it has opened. When a process begins a session, it puts the
/// current count into the upper half of the session's id. The catalog opens the session when its
/// first command arrives, and drops it once the count has advanced by [#MAX_SESSIONS].
///
/// The id therefore shows whether an unknown session is new, or old enough to have been dropped. In
/// the second case, its command is refused instead of opening a new session.
final class Sessions {
  static final int MAX_SESSIONS = 1_024;

  private final Overlay tables;
  private final boolean storesErrorDetails;
  private final Rows rows;
  private final Map<Id128, Session> loadedSessions = new HashMap<>();

  Sessions(Overlay tables, int format) {
    this.storesErrorDetails = format >= FeatureFormat.RELEASE_07;
    this.tables = tables;
    this.rows = new Rows(tables);
  }

  /// Executes a command, or returns its earlier outcome if it has already been decided. The id's
  /// `unanswered` field is the lowest command number for which the sender still awaits a response,
  /// so all earlier outcomes can be forgotten.
  Outcome executeOnce(CommandId id, CatalogCommand<?> command, Supplier<Outcome> execution) {
    Optional<Session> found = find(id.session());
    if (found.isEmpty()) {
      return forgottenError("session " + id.session());
    }
    Session session = found.get();
    session.forgetBelow(id.unanswered());
    if (session.isForgotten(id.number())) {
      return forgottenError("command " + id.number() + " of session " + id.session());
    }
    Optional<CompactResult> executed = session.executed(id.number());
    if (executed.isPresent()) {
      return CatalogCore.outcome(() -> executed.get().of(command, rows));
    }
    Optional<Outcome.Refused> refused = session.refused(id.number());
    if (refused.isPresent()) {
      return refused.get();
    }
    Outcome outcome = execution.get();
    session.recordOutcome(
        id.number(),
        !storesErrorDetails && outcome instanceof Outcome.Refused it
            ? new Outcome.Refused(it.code(), it.message())
            : outcome);
    return outcome;
  }

  private static Outcome forgottenError(String what) {
    return new Outcome.Refused(
        ErrorCode.NO_SUCH_SESSION,
        "catalog: " + what + ": it is no longer remembered, and nothing was done: try again");
  }

  /// Returns the session with this id, opening it if it is new. Returns empty if it may have been
  /// dropped.
  private Optional<Session> find(Id128 id) {
    Session session = loadedSessions.get(id);
    if (session != null) {
      return Optional.of(session);
    }
    byte[] row = tables.get(Table.SESSIONS, Keys.id(id));
    if (row == null) {
      long opened = rows.counterValue(Rows.Counter.SESSION) + 1;
      // `opened` includes this session, and `id.high()` is the count when its process began it.
      // Refuse a count that this catalog hasn't reached, or one so old that the session may have
      // been dropped.
      if (id.high() >= opened || opened - id.high() >= MAX_SESSIONS) {
        return Optional.empty();
      }
      tables.put(Table.META, Rows.Counter.SESSION.key(), Keys.number(opened));
      drop(opened - MAX_SESSIONS);
    }
    session = row == null ? new Session() : Session.read(row);
    loadedSessions.put(id, session);
    return Optional.of(session);
  }

  /// Drops the sessions that began when no more than `maxOpenedCount` sessions had been opened.
  /// That count is the upper half of a session's id.
  private void drop(long maxOpenedCount) {
    loadedSessions.keySet().removeIf(id -> id.high() <= maxOpenedCount);
    List<byte[]> dropped = new ArrayList<>();
    try (CatalogView.RowCursor cursor = tables.rows(Table.SESSIONS)) {
      for (cursor.seek(new byte[0]);
          cursor.valid() && Keys.number(cursor.key()) <= maxOpenedCount;
          cursor.next()) {
        dropped.add(cursor.key());
      }
    }
    dropped.forEach(key -> tables.remove(Table.SESSIONS, key));
  }

  /// Writes the changed sessions to the tables, once for all commands of the entry.
  void write() {
    loadedSessions.forEach(
        (id, session) -> tables.put(Table.SESSIONS, Keys.id(id), session.write()));
  }
}
