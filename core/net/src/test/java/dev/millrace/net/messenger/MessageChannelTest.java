package dev.millrace.net.messenger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Call;
import dev.millrace.wire.message.Envelope;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.message.MessageCodec;
import dev.millrace.wire.message.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A connection without a network.
final class MessageChannelTest {
  private static final long SESSION = 7;
  private static final Message ALIVE = Message.of(MessageType.ALIVE, Bytes.EMPTY);

  private final Identity peer = Cluster.Node.of(1).identity();
  private final CountDownLatch testEnds = new CountDownLatch(1);
  private final RequestHandler hanging =
      new RequestHandler() {
        @Override
        public Message handle(Identity from, Message request, Duration within) {
          try {
            testEnds.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          return Message.DONE;
        }

        @Override
        public Message handleHello(Identity claimed, Message hello) {
          return Message.DONE;
        }
      };
  private final MessengerState state =
      new MessengerState(peer.node(), hanging, Clock.system(), new Inbox());
  private final List<Call> sent = new ArrayList<>();
  private final MessageChannel channel = new MessageChannel(SESSION, this::send, state);
  private long sequence;

  @AfterEach
  void release() {
    testEnds.countDown();
  }

  private boolean send(List<byte[]> frames) {
    sent.add(((Envelope.Valid) MessageCodec.read(frames)).call());
    return true;
  }

  private boolean receive(long requestId, long correlationId, Message message) {
    Call call = new Call(requestId, correlationId, 1000, SESSION, ++sequence);
    return channel.receive(
        new MessengerState.Sender(peer, true, null),
        new Envelope.Valid(peer.node(), call, message));
  }

  private PendingRequest ask() {
    PendingRequest pendingRequest =
        new PendingRequest(Message.DONE, state.now() + Cluster.LONG.toNanos());
    channel.sendRequest(pendingRequest);
    return pendingRequest;
  }

  @Test
  void nothingIsAskedBeforeTheOtherEndWasHeard() {
    ask();
    assertThat(sent).isEmpty();
    receive(1, 0, ALIVE);
    assertThat(sent).hasSize(2);
  }

  @Test
  void anAnswerMakesRoomForTheNextRequest() {
    receive(1, 0, ALIVE);
    sent.clear();
    for (int i = 0; i < Messenger.CREDIT + 2; i++) {
      ask();
    }
    assertThat(sent).hasSize(Messenger.CREDIT);
    receive(0, sent.getFirst().requestId(), Message.DONE);
    assertThat(sent).hasSize(Messenger.CREDIT + 1);
    assertThat(sent).extracting(Call::sequence).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aPeerPastItsCreditLosesTheConnection() {
    for (int i = 1; i <= Messenger.CREDIT; i++) {
      assertThat(receive(i, 0, Message.DONE)).isTrue();
    }
    assertThat(receive(100, 0, ALIVE)).isTrue();
    assertThat(receive(101, 0, Message.DONE)).isFalse();
    assertThat(channel.hasEnded()).isTrue();
    assertThat(state.dropped(DropReason.PAST_CREDIT)).isEqualTo(1);
  }

  @Test
  void whoCannotWaitInLineIsToldAtOnce() {
    for (int i = 0; i < 1024; i++) {
      ask();
    }
    assertFails(ErrorCode.BUSY, ask());
  }

  @Test
  void onlyWhatWasSentMayHaveBeenDone() {
    receive(1, 0, ALIVE);
    List<PendingRequest> asked = new ArrayList<>();
    for (int i = 0; i <= Messenger.CREDIT; i++) {
      asked.add(ask());
    }
    List<PendingRequest> unsent = channel.end("cut");
    assertThat(unsent).containsExactly(asked.getLast());
    unsent.getFirst().fail("cut");
    assertFails(ErrorCode.TIMEOUT, asked.getFirst());
    assertFails(ErrorCode.UNAVAILABLE, asked.getLast());
  }

  private static void assertFails(ErrorCode code, PendingRequest pendingRequest) {
    assertThatThrownBy(() -> pendingRequest.await("1", Cluster.LONG.toNanos()))
        .isInstanceOfSatisfying(MillraceException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
