package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ReadBarrier;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import java.time.Duration;
import java.util.Optional;

/// The low-level interface to a catalog master, used to send it commands and queries. The rest of
/// the process uses [Catalog] instead. Thread-safe; calls block.
public interface CatalogMaster extends AutoCloseable {

  /// A command of at least this size is *large*, as the commit of a few thousand files is.
  /// Executing it can take a slow machine a minute, during which the catalog is *paused* for other
  /// commands.
  int LARGE_COMMAND_BYTES = 256 * 1024;

  /// How long the response to a large command is awaited, whatever the caller's own timeout.
  Duration LARGE_COMMAND_TIMEOUT = Duration.ofMinutes(3);

  /// Executes a command, unless it has already been executed under this id. The outcome is the same
  /// either way, with one exception: if the result is a volume, a job, or a copied or published
  /// version, a repeat returns its current state.
  ///
  /// Fails like [Catalog#execute]. A failure of kind USER, or STALE_EPOCH, is the command's final
  /// outcome. Any other failure describes only this call, so an earlier call with the same id may
  /// still have executed the command.
  ///
  /// NO_SUCH_SESSION means that the catalog has forgotten the session or the outcome of this
  /// command. NOT_LEADER means that this master isn't the leader and this call executed nothing.
  ///
  /// If the catalog is paused, the call fails with UNAVAILABLE and the reason `catalog-paused`.
  ///
  /// @param atMost how long to wait for a response
  <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost);

  /// Runs a query with the guarantees of [Catalog#query].
  <R> R query(CatalogQuery<R> query);

  /// Runs a query, skipping the read barrier if possible. A *read barrier* is a wait until this
  /// master's replica has applied everything that a quorum had committed.
  ///
  /// `barrier` remembers the outcome of an earlier wait. If that wait was on this replica, the
  /// query runs at once. Otherwise the query waits, and stores the new outcome in `barrier`.
  default <R> R query(CatalogQuery<R> query, ReadBarrier barrier) {
    barrier.set(Optional.empty());
    return query(query);
  }

  /// Runs a query on this follower's own replica, like [#query(CatalogQuery, ReadBarrier)].
  ///
  /// @return empty unless this master is a follower that can reach its leader immediately and isn't
  ///   lagging
  default <R> Optional<R> queryAsFollower(CatalogQuery<R> query, ReadBarrier barrier) {
    return Optional.empty();
  }

  @Override
  void close();

  /// Whether a failure is the final outcome of the request, and therefore also of its earlier
  /// attempts. HOME_VERSION is not final: it means that this master's release is too old to
  /// understand the request, which says nothing about earlier attempts.
  static boolean isFinalOutcome(MillraceException failure) {
    return failure.code() == ErrorCode.STALE_EPOCH
        || (failure.code().kind() == ErrorCode.Kind.USER
            && failure.code() != ErrorCode.HOME_VERSION);
  }
}
