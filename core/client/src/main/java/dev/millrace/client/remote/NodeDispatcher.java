package dev.millrace.client.remote;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.client.Call;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Chooses the node for each call, and fails over to another node if necessary. Thread-safe.
interface NodeDispatcher extends AutoCloseable {
  /// Runs a call against a node that can handle it.
  ///
  /// @param repeatable checked after a failure, to decide whether the call may be retried even
  ///   though it may already have been executed
  <T> T attempt(BooleanSupplier repeatable, Function<ApiClient, T> call);

  /// Whether a call may go to more than one node.
  default boolean failsOver() {
    return true;
  }

  /// Returns a dispatcher for calls that concern the caller's own node, and so must not fail over.
  default NodeDispatcher ownNode() {
    return this;
  }

  default JsonObject json(Call call) {
    return attempt(call::repeatable, api -> api.json(call));
  }

  default JsonObject json(Call call, JsonObject body) {
    return attempt(call::repeatable, api -> api.json(call, body));
  }

  /// Makes a call that has the same effect when it is executed twice.
  default JsonObject idempotent(Call call, JsonObject body) {
    return attempt(() -> true, api -> api.json(call, body));
  }

  /// Aborts any calls in progress.
  @Override
  void close();

  /// Whether a call that failed in this way may be retried on another node. It may if the first
  /// node certainly didn't execute it, or if the error is temporary and the call is `repeatable`.
  /// An interrupted thread never retries.
  static boolean mayGoOn(MillraceException failure, BooleanSupplier repeatable) {
    boolean notExecuted =
        failure.getCause() instanceof ApiClient.NotConnected
            || failure.code() == ErrorCode.NOT_LEADER
            || failure.code() == ErrorCode.UNAUTHENTICATED;
    return !Thread.currentThread().isInterrupted()
        && (notExecuted
            || (failure.code().kind() == ErrorCode.Kind.RETRYABLE && repeatable.getAsBoolean()));
  }
}
