package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.zeromq.ZMQ.Socket;
import zmq.Msg;

/// A subscription to another process's [Publisher]. The ZeroMQ handshake authenticates the
/// publisher's identity. Confined to the event loop thread.
record Subscription(Socket socket, Consumer<Bytes> listener) {
  /// Processes up to `limit` received messages.
  ///
  /// @return false if more may be waiting
  boolean receive(int limit) {
    for (int i = 0; i < limit; i++) {
      List<Msg> frames = Sockets.receive(socket);
      if (frames == null) {
        return true;
      }
      listener.accept(Bytes.copyOf(frames.getFirst().data()));
    }
    return false;
  }
}
