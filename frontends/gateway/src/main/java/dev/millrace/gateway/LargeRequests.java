package dev.millrace.gateway;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.Exchange;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Keeps concurrent large job submissions from exhausting the heap. Their bodies share a memory
/// budget while they are received, and they are parsed and executed one at a time. Small requests
/// that declare their length don't wait. Thread-safe.
final class LargeRequests {
  /// The largest body that counts as small.
  static final int SMALL_BYTES = (int) (64 * ByteUnits.KIB);

  /// The maximum body size. A job over a folder lists each of its files, and this allows for
  /// 100,000 files.
  static final int MAX_BYTES = (int) (32 * ByteUnits.MIB);

  /// The most heap that one parsed body may take. A job of 100,000 inputs takes 60 MiB.
  static final long MAX_HEAP_BYTES = 96 * ByteUnits.MIB;

  /// The most heap that a small body may take when it is parsed.
  private static final long SMALL_HEAP_BYTES = 512 * ByteUnits.KIB;

  private static final int BUDGET_KIB = (int) (48 * ByteUnits.MIB / ByteUnits.KIB);
  private static final long WAIT_SECONDS = 10;

  private final Semaphore budget = new Semaphore(BUDGET_KIB, true);
  private final Semaphore executionLock = new Semaphore(1, true);

  /// Reads a request's body and passes it to `action`.
  ///
  /// @throws MillraceException BUSY if other requests hold the budget for too long, TOO_LARGE
  <T> T run(Exchange exchange, Function<JsonObject, T> action) {
    // A body of unknown length must reserve the maximum size, although it may turn out to be small.
    long declaredBytes = exchange.bodyBytes().orElse(MAX_BYTES);
    if (declaredBytes <= SMALL_BYTES) {
      return action.apply(Json.parse(exchange.body(SMALL_BYTES), SMALL_HEAP_BYTES));
    }
    int neededKib = (int) (Math.min(declaredBytes, MAX_BYTES) / ByteUnits.KIB) + 1;
    acquireOrFailBusy(budget, neededKib);
    try {
      byte[] body = exchange.body(MAX_BYTES);
      if (body.length <= SMALL_BYTES) {
        return action.apply(Json.parse(body, SMALL_HEAP_BYTES));
      }
      acquireOrFailBusy(executionLock, 1);
      try {
        return action.apply(Json.parse(body, MAX_HEAP_BYTES));
      } finally {
        executionLock.release();
      }
    } finally {
      budget.release(neededKib);
    }
  }

  private static void acquireOrFailBusy(Semaphore semaphore, int permits) {
    try {
      if (semaphore.tryAcquire(permits, WAIT_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted("request: waiting was interrupted: try again", e);
    }
    throw new MillraceException(
        ErrorCode.BUSY, "node: too many large requests are in progress: try again soon");
  }
}
