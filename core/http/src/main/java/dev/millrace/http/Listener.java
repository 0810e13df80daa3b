package dev.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.IO;
import org.jspecify.annotations.Nullable;

/// The Jetty connector for TCP. It can be rebound to another address, and leaves no connection open
/// when it stops.
///
/// Unlike in Jetty's own connector, the acceptor thread is never interrupted. If an interrupt
/// arrived just after the kernel had returned a connection, the JDK would leave that connection
/// open forever. Closing the listening socket is enough to wake the thread.
final class Listener extends ServerConnector {
  private final AcceptedChannels channels = new AcceptedChannels();

  /// The acceptor thread holds this lock while it waits for a connection. After the socket is
  /// closed, taking this lock waits for that thread to wake up, and only then is the port free.
  private final Object accepting = new Object();

  /// Held while the listening socket is replaced, so that the acceptor waits for the new one.
  private final Object rebinding = new Object();

  /// Whether there is no listening socket, because a [#rebind] is in progress or has failed.
  @GuardedBy("rebinding")
  private boolean unbound;

  /// The listening socket after a [#rebind], or null while Jetty's original socket is in use. Jetty
  /// can't reopen its own while the connector runs.
  private volatile @Nullable ServerSocketChannel replacement;

  private final ConnectionLimits limits;

  /// @param protocols the supported protocols; a new connection starts with the first
  Listener(Server server, ConnectionLimits limits, ConnectionFactory... protocols) {
    // Use one acceptor thread and one selector thread.
    super(server, 1, 1, protocols);
    this.limits = limits;
  }

  @Override
  public void accept(int acceptorId) throws IOException {
    synchronized (rebinding) {
      if (unbound) {
        throw new IOException("the listening socket could not be reopened");
      }
    }
    synchronized (accepting) {
      try {
        ServerSocketChannel socket = replacement;
        if (socket == null) {
          super.accept(acceptorId);
        } else {
          handToSelector(socket.accept());
        }
      } catch (ClosedChannelException _) {
        // The listener is stopping, or #rebind is replacing its socket.
      }
    }
  }

  /// Hands a new connection to Jetty's selector.
  private void handToSelector(SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    } catch (IOException _) {
      IO.close(channel); // The client has already gone.
      return;
    }
    configure(channel.socket());
    getSelectorManager().accept(channel);
  }

  @Override
  public void close() {
    super.close();
    IO.close(replacement);
  }

  /// Listens on another address with the same port. Open connections are not affected.
  void rebind(String host, int port) throws IOException {
    synchronized (rebinding) {
      unbound = true;
      close();
      synchronized (accepting) {
        setHost(host);
        setPort(port);
        replacement = openAcceptChannel();
      }
      unbound = false;
    }
  }

  /// Closes the connections that did not come over the loopback interface.
  void closeRemoteConnections() {
    getConnectedEndPoints().stream()
        .filter(it -> isRemote(it.getRemoteSocketAddress()))
        .toList()
        .forEach(EndPoint::close);
  }

  static boolean isRemote(@Nullable SocketAddress peer) {
    return peer instanceof InetSocketAddress inet && !inet.getAddress().isLoopbackAddress();
  }

  @Override
  protected void configure(Socket socket) {
    super.configure(socket);
    channels.accepted(socket.getChannel());
  }

  @Override
  protected void onEndPointOpened(EndPoint endPoint) {
    super.onEndPointOpened(endPoint);
    limits.opened(endPoint);
  }

  @Override
  protected void onEndPointClosed(EndPoint endPoint) {
    limits.closed(endPoint);
    channels.closed(endPoint);
    super.onEndPointClosed(endPoint);
  }

  /// Deliberately does nothing: see the class comment.
  @Override
  protected void interruptAcceptors() {}

  @Override
  protected void doStop() throws Exception {
    try {
      super.doStop();
    } finally {
      synchronized (accepting) {
        channels.closeAll();
      }
    }
  }
}
