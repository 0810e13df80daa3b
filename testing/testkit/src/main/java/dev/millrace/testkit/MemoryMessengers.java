package dev.millrace.testkit;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.net.messenger.Messenger;
import dev.millrace.net.messenger.RequestHandler;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/// Nodes of one process that talk to each other without a network.
public final class MemoryMessengers {

  private final Map<Identity, End> ends = new ConcurrentHashMap<>();

  /// The messenger of a further node, which is connected to all others.
  public Messenger join(Identity self, RequestHandler handler) {
    End end = new End(self, handler);
    ends.put(self, end);
    return end;
  }

  private final class End implements Messenger {
    private final Identity self;
    private final RequestHandler handler;
    private final Map<Identity, Semaphore> credit = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<Message>> unanswered = new ConcurrentHashMap<>();
    private final AtomicLong asked = new AtomicLong();

    End(Identity self, RequestHandler handler) {
      this.self = self;
      this.handler = handler;
    }

    @Override
    public Message call(Identity peer, Message request, Duration within) {
      End other = ends.get(peer);
      if (other == null || ends.get(self) != this) {
        throw failure(ErrorCode.UNAVAILABLE, peer, "not connected");
      }
      CompletableFuture<Message> answer = new CompletableFuture<>();
      long number = asked.incrementAndGet();
      unanswered.put(number, answer);
      try {
        Semaphore mine = credit.computeIfAbsent(peer, _ -> new Semaphore(CREDIT));
        if (!mine.tryAcquire(within.toNanos(), TimeUnit.NANOSECONDS)) {
          throw failure(ErrorCode.UNAVAILABLE, peer, "took too long");
        }
        Thread.ofVirtual()
            .start(() -> {
              other.work(self, request, within, answer);
              mine.release();
            });
        return answer.get(within.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        throw failure(ErrorCode.TIMEOUT, peer, "took too long");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw failure(ErrorCode.INTERRUPTED, peer, "interrupted");
      } catch (ExecutionException e) {
        throw e.getCause() instanceof MillraceException failure
            ? failure
            : failure(ErrorCode.BUG, peer, "failed: see its log");
      } finally {
        unanswered.remove(number);
      }
    }

    private void work(
        Identity from, Message request, Duration within, CompletableFuture<Message> answer) {
      try {
        answer.complete(handler.handle(from, request, within));
      } catch (RuntimeException | Error e) {
        answer.completeExceptionally(e);
      }
    }

    private static MillraceException failure(ErrorCode code, Identity peer, String reason) {
      return new MillraceException(code, "node " + peer.node() + ": " + reason);
    }

    @Override
    public void close() {
      ends.remove(self, this);
      unanswered
          .values()
          .forEach(answer ->
              answer.completeExceptionally(failure(ErrorCode.TIMEOUT, self, "this node stops")));
    }
  }
}
