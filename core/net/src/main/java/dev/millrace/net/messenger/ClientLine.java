package dev.millrace.net.messenger;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ClusterId;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Envelope;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.message.MessageType;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// The connection of a program with a client key. For the loop's thread alone, except [#ask].
final class ClientLine {
  private final ClientKey key;
  private final Line line;
  private final MessengerState state;
  private final Clients.Visit visit;
  private final MessengerState.Sender sender;

  ClientLine(
      ClusterId cluster,
      ClientKey key,
      Line line,
      MessengerState state,
      Clients clients,
      SecureRandom random) {
    this.key = key;
    this.line = line;
    this.state = state;
    // An answer then proves that the client has read all that was sent before its request.
    line.numberRequests(() -> random.nextLong(1, Long.MAX_VALUE));
    this.visit = clients.begin(key, this::ask);
    this.sender =
        new MessengerState.Sender(new Identity(cluster, key.id(), key.publicKey()), false, visit);
  }

  private CompletableFuture<Message> ask(Message request, Duration within) {
    Question question = new Question(request, state.now() + within.toNanos());
    boolean queued =
        state.inLoop(() -> {
          line.ask(question);
          endIfLost();
        });
    if (!queued) {
      question.fail("this node: stops");
    }
    return question.answer();
  }

  void receive(Envelope.Addressed envelope) {
    if (!envelope.sender().equals(key.id())) {
      drop(Dropped.FORGED);
    } else if (envelope.call().isAnswer() && !line.awaits(envelope.call().correlationId())) {
      drop(Dropped.UNASKED);
    } else if (!line.receive(sender, allowed(envelope))) {
      visit.refused(Dropped.STALE);
    }
    endIfLost();
  }

  private Envelope.Addressed allowed(Envelope.Addressed envelope) {
    if (!(envelope instanceof Envelope.Whole whole)) {
      drop(Dropped.UNREADABLE);
      return envelope;
    }
    MessageType type = whole.message().type();
    if (whole.call().isAnswer() || KeyKind.CLIENT.mayRequest(type)) {
      return envelope;
    }
    drop(Dropped.NO_MEMBER);
    return new Envelope.Refused(
        whole.sender(),
        whole.call(),
        new MillraceException(
            ErrorCode.ACCESS_DENIED,
            "message " + type + ": not a request for clients: see docs/design/protocol.md"));
  }

  private void drop(Dropped reason) {
    state.drop(reason);
    visit.refused(reason);
  }

  private void endIfLost() {
    if (line.hasEnded()) {
      end();
    }
  }

  /// May be called again.
  void end() {
    String reason = "client: its connection has ended";
    line.end(reason).forEach(question -> question.fail(reason));
    visit.ended();
  }
}
