package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;

/// Executes commands and queries on the catalog, whether its masters are local or remote.
/// Thread-safe; calls block.
///
/// All failures are `MillraceException`s: the command's own errors (such as NO_SUCH_BUCKET),
/// DISK_FULL, BUSY, UNAVAILABLE, or UNSUPPORTED for a command that a cluster accepts only after
/// `millrace upgrade finish`. After TIMEOUT or INTERRUPTED, the command may have been executed or
/// may still be. After any other failure, it was not executed and never will be.
public interface Catalog extends AutoCloseable {
  /// Executes a command, once. On return it is durable and every later query sees it.
  <R> R execute(CatalogCommand<R> command);

  /// Runs a linearizable query, which sees every command that was acknowledged before the call.
  /// Within a [dev.millrace.base.ReadScope], which lets the queries of one request share a
  /// freshness check, the guarantee is weaker: the query sees the commands from before the scope
  /// began, and those that the caller has learned of since.
  <R> R query(CatalogQuery<R> query);

  @Override
  void close();

  /// Whether a command that failed with this error may have been executed anyway.
  static boolean mayHaveExecuted(MillraceException failure) {
    return failure.code() == ErrorCode.TIMEOUT || failure.code() == ErrorCode.INTERRUPTED;
  }
}
