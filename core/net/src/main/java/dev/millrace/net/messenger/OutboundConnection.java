package dev.millrace.net.messenger;

import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Envelope;
import dev.millrace.wire.message.MessageCodec;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.zeromq.ZEvent;
import org.zeromq.ZMQ.Socket;
import org.zeromq.ZMonitor;
import zmq.Msg;
import zmq.ZMQ;

/// Keeps this process connected to one peer over ZeroMQ. Each connection attempt gets a new socket
/// and session number, because ZeroMQ doesn't retry after a rejection and is slow to notice a
/// partition. Confined to the event loop thread.
///
/// [ReconnectPolicy] decides when to connect, send a keepalive or give up, and this class carries
/// that out. A *session* is one sequence of numbered messages, which a [MessageChannel] handles.
final class OutboundConnection {
  private static final int LOSS_EVENTS =
      ZMQ.ZMQ_EVENT_CONNECT_RETRIED
          | ZMQ.ZMQ_EVENT_DISCONNECTED
          | ZMQ.ZMQ_EVENT_HANDSHAKE_FAILED_AUTH
          | ZMQ.ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL
          | ZMQ.ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL;

  private static final int HANDSHAKE_EVENT = ZMQ.ZMQ_EVENT_HANDSHAKE_PROTOCOL;

  private static final Logger LOG = LoggerFactory.getLogger(OutboundConnection.class);

  private final Identity peer;
  private final InetSocketAddress address;
  private final Sockets sockets;
  private final MessengerState state;
  private final Inbox inbox;
  private final LongSupplier sessions;
  private final ReconnectPolicy reconnects;
  private @Nullable Connection connection;

  /// Whether the last event logged for this peer was its loss.
  private boolean isKnownLost;

  private record Connection(Socket socket, MessageChannel channel) {}

  /// @param inbox runs socket events on the event loop thread
  /// @param sessions supplies the number for each new session
  OutboundConnection(
      Identity peer,
      InetSocketAddress address,
      Sockets sockets,
      MessengerState state,
      Inbox inbox,
      LongSupplier sessions) {
    this.peer = peer;
    this.address = address;
    this.sockets = sockets;
    this.state = state;
    this.inbox = inbox;
    this.sessions = sessions;
    this.reconnects = new ReconnectPolicy(state.now());
  }

  InetSocketAddress address() {
    return address;
  }

  boolean isOpen() {
    return reconnects.isOpen();
  }

  /// Starts a new session on the same connection. Requests that were already sent fail, and `end`
  /// returns the unsent ones, which move to the new session.
  void beginSession() {
    if (connection != null) {
      Socket socket = connection.socket();
      openChannel(
          socket, connection.channel().end("node " + peer.node() + ": a new session begins"));
    }
  }

  void sendRequest(PendingRequest pendingRequest) {
    if (connection == null) {
      pendingRequest.fail("node " + peer.node() + " at " + address + ": not connected");
    } else {
      connection.channel().sendRequest(pendingRequest);
    }
  }

  /// Reports that the peer has been heard from by some other route, so that it is worth
  /// reconnecting sooner.
  void notePeerIsBack() {
    reconnects.heardElsewhere(state.now());
    step();
  }

  /// Connects, disconnects or sends a keepalive, if any of these is due.
  ///
  /// @return the time at which to call this method again
  long step() {
    switch (reconnects.step(state.now())) {
      case CONNECT -> connect();
      case CLOSE -> close("no answer");
      case ASK -> {
        if (connection != null) {
          connection.channel().sendKeepalive();
        }
      }
      case NONE -> {}
    }
    return reconnects.nextActionNanos();
  }

  /// Opens a new connection, which takes over the requests that haven't been sent yet.
  private void connect() {
    List<PendingRequest> unsent = disconnect("silent for too long");
    Socket socket = sockets.dealer(peer);
    socket.setEventHook(
        (ZEvent event) -> inbox.offer(() -> onSocketEvent(socket, event.getEvent())),
        LOSS_EVENTS | HANDSHAKE_EVENT);
    Sockets.connect(socket, address);
    openChannel(socket, unsent);
  }

  private void openChannel(Socket socket, List<PendingRequest> unsent) {
    MessageChannel channel =
        new MessageChannel(sessions.getAsLong(), frames -> Sockets.send(socket, frames), state);
    connection = new Connection(socket, channel);
    channel.sendKeepalive();
    unsent.forEach(channel::sendRequest);
  }

  private void onSocketEvent(Socket socket, ZMonitor.Event event) {
    // Ignore late events from a socket that has been closed or replaced.
    if (connection == null || !connection.socket().equals(socket)) {
      return;
    }
    if (event == ZMonitor.Event.HANDSHAKE_PROTOCOL) {
      reconnects.onGreeting(state.now());
    } else {
      lost(event.toString());
    }
  }

  private void lost(String reason) {
    reconnects.onConnectionLost(state.now());
    close(reason);
  }

  /// Closes the socket, fails the requests that were already sent, and returns the unsent ones.
  private List<PendingRequest> disconnect(String reason) {
    if (connection == null) {
      return List.of();
    }
    Connection last = connection;
    connection = null;
    sockets.close(last.socket());
    return last.channel().end("node " + peer.node() + " at " + address + ": " + reason);
  }

  /// Closes the connection and fails all its requests.
  void close(String reason) {
    if (!isKnownLost) {
      isKnownLost = true;
      LOG.info("event=peer-lost node={} address={} reason=\"{}\"", peer.node(), address, reason);
    }
    disconnect(reason)
        .forEach(pendingRequest ->
            pendingRequest.fail("node " + peer.node() + " at " + address + ": " + reason));
  }

  /// Processes up to `limit` received messages.
  ///
  /// @return false if more may be waiting
  boolean receive(int limit) {
    for (int i = 0; i < limit; i++) {
      List<Msg> frames = connection == null ? null : Sockets.receive(connection.socket());
      if (frames == null) {
        return true;
      }
      receive(frames);
    }
    return false;
  }

  private void receive(List<Msg> frames) {
    // A frame without metadata has no authenticated key attached, so its sender is unproven.
    if (connection == null || frames.stream().anyMatch(frame -> frame.getMetadata() == null)) {
      state.drop(DropReason.UNPROVEN);
      return;
    }
    MessageChannel channel = connection.channel();
    if (MessageCodec.read(frames.stream().map(Msg::data).toList())
        instanceof Envelope.Addressed envelope) {
      if (!envelope.sender().equals(peer.node())) {
        state.drop(DropReason.FORGED);
      } else if (channel.receive(
          new MessengerState.Sender(peer, /* isMember= */ true, /* handler= */ null), envelope)) {
        onMessageReceived();
      } else if (channel.hasEnded()) {
        // The channel ends itself if the peer exceeds its limit on outstanding requests.
        lost("it sent more than it may");
      }
    } else {
      state.drop(DropReason.UNREADABLE);
    }
  }

  private void onMessageReceived() {
    if (!reconnects.isOpen()) {
      isKnownLost = false;
      LOG.info("event=peer-connected node={} address={}", peer.node(), address);
    }
    reconnects.onMessageReceived(state.now());
  }
}
