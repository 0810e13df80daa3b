package dev.millrace.catalog.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets many callers share one request, with at most one request in flight. A caller that arrives
/// during a request waits for the next, so its response always comes from a request that was sent
/// after it arrived. Thread-safe.
///
/// @param <A> the type of the response
final class CoalescedRequest<A> {
  private final Supplier<A> request;

  /// The response to the request that will be sent next, or null if no caller is waiting for one.
  @GuardedBy("this")
  private @Nullable CompletableFuture<A> next;

  @GuardedBy("this")
  private boolean sending;

  /// @param request sends the request. It must not block indefinitely
  CoalescedRequest(Supplier<A> request) {
    this.request = request;
  }

  synchronized CompletableFuture<A> nextResponse() {
    if (next == null) {
      next = new CompletableFuture<>();
    }
    if (!sending) {
      sending = true;
      Thread.ofVirtual().name("master-request").start(this::sendWhileCallersWait);
    }
    return next;
  }

  private void sendWhileCallersWait() {
    for (CompletableFuture<A> round = takeWaitingCallers();
        round != null;
        round = takeWaitingCallers()) {
      try {
        round.complete(request.get());
      } catch (RuntimeException | Error e) {
        round.completeExceptionally(e);
      }
    }
  }

  private synchronized @Nullable CompletableFuture<A> takeWaitingCallers() {
    CompletableFuture<A> round = next;
    next = null;
    sending = round != null;
    return round;
  }
}
