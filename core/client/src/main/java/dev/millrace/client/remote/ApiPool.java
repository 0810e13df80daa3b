package dev.millrace.client.remote;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Holds one API client per node. Calls to a node that stops responding are aborted, so that they
/// can go to another node. Thread-safe.
final class ApiPool implements AutoCloseable {
  @GuardedBy("this")
  private final Map<String, ApiClient> apis = new HashMap<>();

  @GuardedBy("this")
  private boolean closed;

  private final BooleanSupplier canFailOver;

  /// @param canFailOver whether another node is available to take an aborted call
  ApiPool(BooleanSupplier canFailOver) {
    this.canFailOver = canFailOver;
  }

  /// @param name the cache key, which must differ whenever the address or credentials do
  synchronized ApiClient get(String name, Supplier<ApiClient> factory) {
    if (closed) {
      throw new MillraceException(ErrorCode.INTERRUPTED, "client: it was closed: open another one");
    }
    return apis.computeIfAbsent(name, _ -> factory.get().withStallWatchdog(canFailOver));
  }

  /// Aborts any calls in progress to one node.
  synchronized void abortCalls(String name) {
    Optional.ofNullable(apis.get(name)).ifPresent(ApiClient::abortCalls);
  }

  @Override
  public synchronized void close() {
    closed = true;
    apis.values().forEach(ApiClient::close);
  }
}
