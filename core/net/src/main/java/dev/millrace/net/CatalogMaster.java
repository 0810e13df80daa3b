package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ReadBarrier;
import dev.millrace.model.NodeId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import java.time.Duration;
import java.util.Optional;

/// A master of the catalog, as a process reaches it that has a command or a query: [Catalog] is
/// what the parts of that process use. Thread-safe; calls block.
public interface CatalogMaster extends AutoCloseable {
  /// Executes a command, unless it was executed under this id before. Either way the outcome is the
  /// same; where the result is a volume, a job, or a version that was copied or published, it is as
  /// it is now.
  ///
  /// Fails as [Catalog#execute]. A failure of kind USER, or STALE_EPOCH, is the command's outcome;
  /// any other says what became of this call, not of earlier ones with the same id. Fails with
  /// NO_SUCH_SESSION when the catalog has forgotten the session, or what became of this command.
  /// Fails with NOT_LEADER when another master leads, or none: then this call executed nothing, and
  /// [#leader] may know more.
  ///
  /// @param atMost how long to wait for an answer
  <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost);

  /// Answers a query as [Catalog#query] does.
  <R> R query(CatalogQuery<R> query);

  /// Answers a query without a new barrier if `barrier` was passed by this master's replica.
  /// Otherwise it passes a new one, and notes that in `barrier`.
  default <R> R query(CatalogQuery<R> query, ReadBarrier barrier) {
    barrier.set(Optional.empty());
    return query(query);
  }

  /// Answers a query from this master's own copy, as [#query(CatalogQuery, ReadBarrier)] does.
  ///
  /// @return empty unless it follows a leader, reaches it at once, and does not lag
  default <R> Optional<R> queryAsFollower(CatalogQuery<R> query, ReadBarrier barrier) {
    return Optional.empty();
  }

  /// The node of the master that led, as far as this one knows; absent while it knows of none.
  Optional<NodeId> leader();

  @Override
  void close();

  /// Whether a failure is the outcome of the request itself, and so also of its earlier attempts. A
  /// master that is too old for a request says nothing about those.
  static boolean isOutcome(MillraceException failure) {
    return failure.code() == ErrorCode.STALE_EPOCH
        || (failure.code().kind() == ErrorCode.Kind.USER
            && failure.code() != ErrorCode.HOME_VERSION);
  }
}
