package dev.millrace.net;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ReadScope;
import dev.millrace.base.Waits;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.model.catalog.ObjectCommand;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Sends this process's changes (*commands*) to the catalog, the metadata database on the master
/// nodes, so that each is executed only once. Every command gets an id, and is resent with the same
/// id if its response is lost. Thread-safe. See
/// `docs/decisions/0022-exactly-once-catalog-commands.md`.
///
/// An id consists of a *session* and a number within that session. The catalog remembers the
/// outcomes of a session's commands, but keeps only a limited number of sessions. The first command
/// starts a session, and a new one is started if the catalog has forgotten it.
public final class CommandSender {
  /// The time limit for a command with all its attempts.
  static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(15);

  /// How long a command waits for a paused catalog. The command is rejected before an HTTP client
  /// would typically give up, so that it isn't executed after its client has seen a failure.
  private static final Duration PAUSED_TIMEOUT = Duration.ofSeconds(25);

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final CatalogMaster master;
  private final Clock clock;
  private final IdSource ids;
  private final Duration pause;
  private final AtomicReference<@Nullable CommandNumbers> session = new AtomicReference<>();

  /// Once this is set, a command whose response was lost fails with TIMEOUT instead of being
  /// resent.
  private volatile boolean closed;

  public CommandSender(CatalogMaster master, Clock clock, IdSource ids) {
    this(master, clock, ids, PAUSE);
  }

  /// @param pause the delay before a command is resent
  CommandSender(CatalogMaster master, Clock clock, IdSource ids, Duration pause) {
    this.master = master;
    // A paced clock runs slower while this machine is overloaded, which extends the time limit.
    this.clock = clock.paced();
    this.ids = ids;
    this.pause = pause;
  }

  /// Executes a command; fails as [Catalog#execute].
  public <R> R execute(CatalogCommand<R> command) {
    try {
      return executeInSession(command);
    } finally {
      // A request's first query checks that its catalog replica is up to date, and its later
      // queries reuse that check (see `ReadScope`). They must see this change, so expire the check.
      // Do so for all threads, which may learn of the change through a cache, a lock or a result.
      //
      // An upload expires only this request's check. Only the uploading client learns of the
      // change, and a busy server commits too many uploads to expire all checks each time.
      if (isUpload(command)) {
        ReadScope.expire();
      } else {
        ReadScope.expireAll();
      }
    }
  }

  /// Whether a command commits an uploaded file.
  public static boolean isUpload(CatalogCommand<?> command) {
    return command instanceof CatalogCommand.CommitVersion || command instanceof ObjectCommand.Put;
  }

  private <R> R executeInSession(CatalogCommand<R> command) {
    long endNanos = clock.nanoTime() + TOTAL_TIMEOUT.toNanos();
    CommandNumbers numbers = session(/* forgotten= */ null);
    try {
      return execute(numbers, command, endNanos);
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.NO_SUCH_SESSION) {
        throw e;
      }
      return execute(session(numbers), command, endNanos);
    }
  }

  /// Returns this process's session, and starts one if necessary. A new session's id consists of a
  /// random number and the number of sessions that the catalog has opened so far. That count lets
  /// the catalog tell a new session from an old one that it has forgotten.
  ///
  /// @param forgotten a session that the catalog has forgotten, and that must be replaced, or null
  private CommandNumbers session(@Nullable CommandNumbers forgotten) {
    CommandNumbers current = session.get();
    if (current != null && current != forgotten) {
      return current;
    }
    int sessions = master.query(new CatalogQuery.CountSessions());
    CommandNumbers newSession = new CommandNumbers(new Id128(sessions, ids.random64()));
    return session.compareAndSet(current, newSession)
        ? newSession
        : Objects.requireNonNull(session.get());
  }

  /// Sends a command under one id until its outcome is known or the time is up.
  ///
  /// The command is *in doubt* once an attempt has timed out, because that attempt may have
  /// executed it. Until then, any failure means that nothing was executed, and is thrown at once.
  ///
  /// A command in doubt is resent until the master returns a result or a *final* failure, which is
  /// one that also holds for the earlier attempts, such as a user error. If the catalog has
  /// forgotten the session by then, the outcome can't be learned, and the call fails with TIMEOUT.
  ///
  /// The time during which the catalog is paused has its own limit.
  private <R> R execute(CommandNumbers numbers, CatalogCommand<R> command, long firstEndNanos) {
    long endNanos = firstEndNanos;
    long pausedEndNanos = clock.nanoTime() + PAUSED_TIMEOUT.toNanos();
    CommandId id = next(numbers);
    try {
      boolean inDoubt = false;
      while (true) {
        try {
          return master.execute(id, command, Duration.ofNanos(endNanos - clock.nanoTime()));
        } catch (MillraceException e) {
          boolean isFinalOutcome = CatalogMaster.isFinalOutcome(e);
          inDoubt |= Catalog.mayHaveExecuted(e);
          if (e.isCatalogPaused() && clock.nanoTime() - pausedEndNanos < 0 && !closed) {
            endNanos = clock.nanoTime() + TOTAL_TIMEOUT.toNanos();
          } else if (isFinalOutcome || !inDoubt || e.code() == ErrorCode.INTERRUPTED) {
            throw e;
          }
          boolean outOfTime = clock.nanoTime() + pause.toNanos() >= endNanos;
          if (outOfTime || closed || e.code() == ErrorCode.NO_SUCH_SESSION) {
            throw noResponseError(e);
          }
          pauseBeforeRetry();
        }
      }
    } finally {
      numbers.completed(id);
    }
  }

  private static CommandId next(CommandNumbers numbers) {
    try {
      return numbers.next();
    } catch (InterruptedException e) {
      throw Waits.interrupted(
          "catalog: interrupted while waiting: nothing was changed: try again", e);
    }
  }

  /// Pauses before a retry, because there is no notification when a master becomes available again.
  private void pauseBeforeRetry() {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      throw Waits.interrupted(
          "catalog: interrupted while waiting: check whether the change was made", e);
    }
  }

  private static MillraceException noResponseError(MillraceException last) {
    return last.code() == ErrorCode.TIMEOUT
        ? last
        : new MillraceException(
            ErrorCode.TIMEOUT,
            "catalog: the response to a change was lost (%s): check whether the change was made, then try again"
                .formatted(last.getMessage()),
            last);
  }

  /// Stops retrying commands.
  public void close() {
    closed = true;
  }
}
