package dev.millrace.client.remote;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The connections to several nodes. A call to a node that falls silent is broken off, so that it
/// can go to another one. Thread-safe.
final class ApiPool implements AutoCloseable {
  @GuardedBy("this")
  private final Map<String, Api> apis = new HashMap<>();

  @GuardedBy("this")
  private boolean closed;

  private final BooleanSupplier canFailOver;

  /// @param canFailOver whether there is another node for a call that is broken off
  ApiPool(BooleanSupplier canFailOver) {
    this.canFailOver = canFailOver;
  }

  /// @param name differs whenever address or credentials do
  synchronized Api get(String name, Supplier<Api> make) {
    if (closed) {
      throw new MillraceException(ErrorCode.INTERRUPTED, "client: it was closed: open another one");
    }
    return apis.computeIfAbsent(name, _ -> make.get().watched(canFailOver));
  }

  /// Lets the calls to one node fail, if there are any.
  synchronized void breakOff(String name) {
    Optional.ofNullable(apis.get(name)).ifPresent(Api::breakOff);
  }

  @Override
  public synchronized void close() {
    closed = true;
    apis.values().forEach(Api::close);
  }
}
