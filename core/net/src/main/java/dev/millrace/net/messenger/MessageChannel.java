package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.wire.message.Call;
import dev.millrace.wire.message.Envelope;
import dev.millrace.wire.message.Failure;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.message.MessageCodec;
import dev.millrace.wire.message.MessageType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongSupplier;

/// One end of a connection, independent of the transport. It numbers outgoing messages, validates
/// incoming ones, and enforces the credit (the limit on outstanding requests) in both directions.
/// Confined to the event loop thread.
///
/// A request that its caller has abandoned still uses credit until its response arrives, because
/// the peer is still working on it.
final class MessageChannel {
  /// The maximum number of requests that may wait for credit.
  private static final int MAX_WAITING = 1024;

  /// Sends the frames of a message, and returns false if they can't be sent.
  interface FrameSender {
    boolean send(List<byte[]> frames);
  }

  /// Identifies this connection. Every message carries it, so that a message from another
  /// connection can be dropped.
  private final long session;

  private final MessengerState state;

  /// The requests that were sent and have no response yet, by request id.
  private final Map<Long, PendingRequest> pending = new HashMap<>();

  /// The requests that haven't been sent yet.
  private final Queue<PendingRequest> waiting = new ArrayDeque<>();

  private FrameSender frameSender;
  private boolean ended;
  private boolean peerHasSpoken;
  private long sentCount;
  private long lastRequest;
  private LongSupplier requestIds = () -> ++lastRequest;
  private long lastReceivedSequence;

  /// The number of the peer's requests that this end has received and not yet responded to.
  private int requestsInProgress;

  MessageChannel(long session, FrameSender frameSender, MessengerState state) {
    this.session = session;
    this.frameSender = frameSender;
    this.state = state;
  }

  long session() {
    return session;
  }

  boolean hasEnded() {
    return ended;
  }

  /// Uses `ids` instead of consecutive numbers for further requests, except keepalives. A channel
  /// to a client uses this to make its request ids unguessable.
  void numberRequests(LongSupplier ids) {
    requestIds = ids;
  }

  boolean awaits(long requestId) {
    return pending.containsKey(requestId);
  }

  /// Queues a request. It is sent once a message has arrived from the peer and credit is available.
  void sendRequest(PendingRequest pendingRequest) {
    if (waiting.size() == MAX_WAITING) {
      pendingRequest.fail(
          new MillraceException(
              ErrorCode.BUSY,
              "message: " + MAX_WAITING + " others wait to be sent: try again later"));
    } else {
      waiting.add(pendingRequest);
      sendWaiting();
    }
  }

  /// Sends queued requests while there is credit. A request whose deadline has passed is dropped.
  private void sendWaiting() {
    while (peerHasSpoken && !ended && pending.size() < Messenger.CREDIT && !waiting.isEmpty()) {
      PendingRequest pendingRequest = waiting.remove();
      long remaining = pendingRequest.remainingMillis(state.now());
      if (remaining > 0) {
        pendingRequest.markSent();
        long id = requestIds.getAsLong();
        pending.put(id, pendingRequest);
        send(
            id,
            /* correlationId= */ 0,
            (int) Math.min(remaining, Integer.MAX_VALUE),
            pendingRequest.message());
      }
    }
  }

  /// Sends a keepalive request, which uses no credit.
  void sendKeepalive() {
    send(
        ++lastRequest,
        /* correlationId= */ 0,
        /* remainingMillis= */ 0,
        Message.of(MessageType.ALIVE, Bytes.EMPTY));
  }

  /// Sends the response to a request that was being handled, which frees its credit.
  void respond(Call request, Message response) {
    requestsInProgress--;
    reply(request, response);
  }

  /// Sends a response without freeing any credit. Called directly for keepalives and invalid
  /// requests, which use none.
  private void reply(Call request, Message response) {
    send(/* requestId= */ 0, request.requestId(), /* remainingMillis= */ 0, response);
  }

  /// Sends a request or a response, and ends the channel if that fails.
  ///
  /// @param requestId 0 in a response
  /// @param correlationId in a response, the id of its request; 0 in a request
  /// @param remainingMillis how much longer the sender will wait for the response
  private void send(long requestId, long correlationId, int remainingMillis, Message message) {
    if (!ended) {
      Call call = new Call(requestId, correlationId, remainingMillis, session, ++sentCount);
      ended = !frameSender.send(MessageCodec.frames(state.self(), call, message));
    }
  }

  /// Processes an incoming message. Its `Call` is the header with the session, the sequence number
  /// and the request ids. A `Refused` envelope is a message whose header is readable, but which is
  /// otherwise invalid.
  ///
  /// @return false if the message was dropped, or the channel has ended
  boolean receive(MessengerState.Sender from, Envelope.Addressed envelope) {
    Call call = envelope.call();
    if (ended || call.session() != session) {
      state.drop(DropReason.STALE);
      return false;
    } else if (call.sequence() <= lastReceivedSequence) {
      state.drop(DropReason.REPEATED);
      return false;
    }
    lastReceivedSequence = call.sequence();
    peerHasSpoken = true;
    if (call.isResponse()) {
      receiveResponse(envelope);
    } else {
      receiveRequest(from, envelope);
    }
    sendWaiting();
    return !ended;
  }

  private void receiveResponse(Envelope.Addressed envelope) {
    PendingRequest pendingRequest = pending.remove(envelope.call().correlationId());
    if (pendingRequest == null) {
      return;
    }
    switch (envelope) {
      case Envelope.Valid valid -> pendingRequest.responded(valid.message());
      case Envelope.Refused refused -> pendingRequest.fail(refused.reason());
    }
  }

  private void receiveRequest(MessengerState.Sender from, Envelope.Addressed envelope) {
    switch (envelope) {
      case Envelope.Valid(_, Call call, Message request) when request.type() == MessageType.ALIVE ->
          reply(call, Message.DONE);
      case Envelope.Valid _ when requestsInProgress == Messenger.CREDIT -> {
        // The peer has exceeded its credit, which ends the channel.
        state.drop(DropReason.PAST_CREDIT);
        ended = true;
      }
      case Envelope.Valid(_, Call call, Message request) -> {
        requestsInProgress++;
        state.handleRequest(this, from, call, request);
      }
      case Envelope.Refused(_, Call call, MillraceException reason) ->
          reply(call, Failure.message(reason));
    }
  }

  /// Switches to a new transport after the peer has reconnected within the same session.
  void moveTo(FrameSender next) {
    frameSender = next;
    ended = false;
  }

  /// Closes the channel, and fails the requests that were already sent.
  ///
  /// @return the requests that hadn't been sent yet
  List<PendingRequest> end(String reason) {
    ended = true;
    pending.values().forEach(pendingRequest -> pendingRequest.fail(reason));
    pending.clear();
    List<PendingRequest> unsent = new ArrayList<>(waiting);
    waiting.clear();
    return unsent;
  }
}
