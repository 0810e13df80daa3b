package dev.millrace.net.messenger;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Call;
import dev.millrace.wire.message.Failure;
import dev.millrace.wire.message.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What all connections of a process share: who it is, the requests of others that it works on, and
/// the counts of what was dropped. Used by the loop's thread, the counts by any.
final class MessengerState {
  /// The most requests of members that are handled at a time. With 64 KiB each they take 64 MiB at
  /// most.
  private static final int MEMBERS_REQUESTS = 1024;

  /// The most requests of clients that are handled at a time: more than one for each connection,
  /// also while one uses all its credit.
  private static final int CLIENTS_REQUESTS = 2 * Messenger.CREDIT;

  /// The most requests of other processes that are handled at a time.
  private static final int OTHERS_REQUESTS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(MessengerState.class);

  private final NodeId self;
  private final Receiver receiver;
  private final Clock clock;
  private final Inbox inbox;
  private final Map<DropReason, Long> dropped = new ConcurrentHashMap<>();
  private final Load members = new Load(MEMBERS_REQUESTS);
  private final Load clients = new Load(CLIENTS_REQUESTS);
  private final Load others = new Load(OTHERS_REQUESTS);

  private static final class Load {
    private final int limit;
    private int count;

    Load(int limit) {
      this.limit = limit;
    }
  }

  /// The other end of a connection.
  ///
  /// @param isMember otherwise only the key is proven
  /// @param handler answers, when it is a client
  record Sender(Identity identity, boolean isMember, Clients.@Nullable Handler handler) {}

  MessengerState(NodeId self, Receiver receiver, Clock clock, Inbox inbox) {
    this.self = self;
    this.receiver = receiver;
    this.clock = clock;
    this.inbox = inbox;
  }

  NodeId self() {
    return self;
  }

  long now() {
    return clock.nanoTime();
  }

  /// Hands a task to the loop's thread, as [Inbox#put]. For other threads.
  boolean inLoop(Runnable task) {
    return inbox.put(task);
  }

  void drop(DropReason reason) {
    long count = dropped.merge(reason, 1L, Long::sum);
    if (Long.bitCount(count) == 1) { // Ever more rarely, so that a sender can't fill the log.
      LOG.info("event=message-dropped reason={} count={}", reason, count);
    }
  }

  long dropped(DropReason reason) {
    return dropped.getOrDefault(reason, 0L);
  }

  /// Answers a request on a thread of its own.
  void work(MessageChannel channel, Sender from, Call call, Message request) {
    Load load = from.isMember() ? members : from.handler() != null ? clients : others;
    if (load.count == load.limit) {
      channel.answer(call, Failure.message(busy()));
      return;
    }
    load.count++;
    Thread.ofVirtual()
        .name("message-" + request.type())
        .start(() -> {
          Message answer = answer(from, call, request);
          inbox.put(() -> {
            load.count--;
            channel.answer(call, answer);
          });
        });
  }

  private MillraceException busy() {
    return new MillraceException(
        ErrorCode.BUSY, "node " + self + ": it is handling too many requests: try again later");
  }

  private Message answer(Sender from, Call call, Message request) {
    try {
      if (from.handler() != null) {
        return from.handler().answer(request);
      }
      return from.isMember()
          ? receiver.answer(from.identity(), request, Duration.ofMillis(call.remainingMillis()))
          : receiver.greet(from.identity(), request);
    } catch (MillraceException e) {
      return Failure.message(e);
    } catch (RuntimeException | Error e) {
      LOG.error("event=message-failed type={} from={}", request.type(), from.identity().node(), e);
      return Failure.message(
          new MillraceException(ErrorCode.BUG, "node " + self + ": failed: see its log", e));
    }
  }
}
