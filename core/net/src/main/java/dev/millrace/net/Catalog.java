package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;

/// The catalog, wherever its masters run. Thread-safe; calls block.
///
/// Failures, all `MillraceException`: the command's own (NO_SUCH_BUCKET …), DISK_FULL, BUSY,
/// UNAVAILABLE; UNSUPPORTED for a command that a cluster takes only after `millrace upgrade
/// finish`. After TIMEOUT and INTERRUPTED the command may have been executed, or may still be;
/// after any other failure it was not, and won't be.
public interface Catalog extends AutoCloseable {
  /// Executes a command, once. On return it is durable and every later query sees it.
  <R> R execute(CatalogCommand<R> command);

  /// Answers a query linearizably: it sees every command that was acknowledged before the call.
  /// Within a [dev.millrace.base.ReadScope], it sees those from before the scope began, and those
  /// that the caller has heard of since.
  <R> R query(CatalogQuery<R> query);

  @Override
  void close();

  /// Whether a command that failed in this way may have been executed all the same.
  static boolean inDoubt(MillraceException failure) {
    return failure.code() == ErrorCode.TIMEOUT || failure.code() == ErrorCode.INTERRUPTED;
  }
}
