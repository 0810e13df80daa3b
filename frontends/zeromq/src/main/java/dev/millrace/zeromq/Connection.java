package dev.millrace.zeromq;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.net.messenger.ClientService;
import dev.millrace.wire.message.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Tracks the requests in flight between a gateway and one ZeroMQ client. Requests go both ways.
/// The client sends a request, such as one to fetch a file. While serving it, the gateway sends the
/// client a request for each small part (piece) of the file. The transfer's *credit* limits how
/// many of those may be unanswered.
///
/// A client may have only one request in progress, and must have responded to all pieces of its
/// previous request. A client that stops reading therefore ties up no more memory than one
/// transfer's credit allows. Thread-safe.
final class Connection {
  /// The longest wait for the response to a piece, and for a worker's next request.
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// A request that the gateway has sent to the client.
  private record PendingRequest(CompletableFuture<Message> response, long sentNanos) {}

  private final ClientService.Client client;
  private final Clock clock;

  @GuardedBy("this")
  private final Deque<PendingRequest> pending = new ArrayDeque<>();

  /// Whether the gateway is serving a request from the client.
  @GuardedBy("this")
  private boolean inRequest;

  /// When the client's last request ended.
  @GuardedBy("this")
  private long lastRequestNanos;

  private volatile @Nullable MillraceException endReason;

  Connection(ClientService.Client client, Clock clock) {
    this.client = client;
    this.clock = clock;
  }

  /// @throws MillraceException `BUSY` if a request is still in progress, or the error with which
  ///   the connection was ended
  synchronized void beginRequest() {
    requireOpen();
    if (inRequest || oldestUnanswered().isPresent()) {
      throw new MillraceException(
          ErrorCode.BUSY,
          "client: its last request has not ended: answer all pieces, and wait for the answer");
    }
    inRequest = true;
  }

  synchronized void endRequest() {
    inRequest = false;
    lastRequestNanos = clock.nanoTime();
  }

  void requireOpen() {
    MillraceException reason = endReason;
    if (reason != null) {
      throw new MillraceException(reason.code(), String.valueOf(reason.getMessage()));
    }
  }

  /// Sends a request to the client. If no response arrives, the future fails at the latest when the
  /// connection is ended.
  CompletableFuture<Message> sendRequest(Message request) {
    // Don't hold the lock here: this may wait for the messenger's thread, which calls end().
    var pendingRequest =
        new PendingRequest(
            hasEnded() ? new CompletableFuture<>() : client.sendRequest(request, TIMEOUT),
            clock.nanoTime());
    synchronized (this) {
      pending.add(pendingRequest);
      removeCompletedRequests();
    }
    return pendingRequest.response();
  }

  /// Returns whether the client has kept the gateway waiting for longer than [#TIMEOUT], either for
  /// a response or for its next request.
  ///
  /// @param owesRequests whether the client must also keep sending requests, as a worker must
  synchronized boolean isSilent(boolean owesRequests) {
    long limitNanos = clock.nanoTime() - TIMEOUT.toNanos();
    return oldestUnanswered().filter(pending -> pending.sentNanos() - limitNanos < 0).isPresent()
        || (owesRequests && !inRequest && lastRequestNanos - limitNanos < 0);
  }

  /// Fails all requests in flight, and all later ones.
  ///
  /// @return false if the connection had already ended
  synchronized boolean end(MillraceException reason) {
    if (hasEnded()) {
      return false;
    }
    endReason = reason;
    removeCompletedRequests();
    return true;
  }

  boolean hasEnded() {
    return endReason != null;
  }

  @GuardedBy("this")
  private Optional<PendingRequest> oldestUnanswered() {
    removeCompletedRequests();
    return Optional.ofNullable(pending.peek());
  }

  @GuardedBy("this")
  private void removeCompletedRequests() {
    MillraceException reason = endReason;
    if (reason != null) {
      pending.forEach(pendingRequest -> pendingRequest.response().completeExceptionally(reason));
    }
    pending.removeIf(pendingRequest -> pendingRequest.response().isDone());
  }
}
