package dev.millrace.net.messenger;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.wire.message.Failure;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.message.MessageType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// An outgoing request, with the future for its response. Thread-safe.
final class PendingRequest {
  private final Message message;
  private final long deadlineNanos;
  private final CompletableFuture<Message> response = new CompletableFuture<>();
  private volatile boolean sent;

  PendingRequest(Message message, long deadlineNanos) {
    this.message = message;
    this.deadlineNanos = deadlineNanos;
  }

  Message message() {
    return message;
  }

  /// The time until the deadline, or 0 if it has passed or the caller has stopped waiting.
  long remainingMillis(long now) {
    return response.isDone() ? 0 : Math.max(0, (deadlineNanos - now) / 1_000_000);
  }

  CompletableFuture<Message> response() {
    return response;
  }

  void markSent() {
    sent = true;
  }

  void responded(Message message) {
    if (message.type() == MessageType.ERROR) {
      response.completeExceptionally(Failure.read(message));
    } else {
      response.complete(message);
    }
  }

  /// Fails the request because no response will come. The error is TIMEOUT if the request was sent,
  /// because the peer may have executed it, and otherwise UNAVAILABLE, which is safe to retry.
  void fail(String reason) {
    response.completeExceptionally(noResponseError(reason));
  }

  void fail(MillraceException failure) {
    response.completeExceptionally(failure);
  }

  private MillraceException noResponseError(String reason) {
    return sent
        ? new MillraceException(
            ErrorCode.TIMEOUT,
            reason + ": there was no response, but the request may have been carried out")
        : new MillraceException(ErrorCode.UNAVAILABLE, reason + ": nothing was sent: try again");
  }

  Message await(String peer, long nanos) {
    try {
      return response.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      MillraceException late = noResponseError("node " + peer + ": took too long");
      response.completeExceptionally(late);
      throw late;
    } catch (InterruptedException e) {
      response.cancel(false);
      throw Waits.interrupted("node " + peer + ": interrupted", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MillraceException failure) {
        throw new MillraceException(failure.code(), String.valueOf(failure.getMessage()), e)
            .withDetails(failure.info().details());
      }
      throw new IllegalStateException("bug: an answer that failed otherwise", e);
    }
  }
}
