package dev.millrace.http;

import dev.millrace.base.ByteUnits;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;

/// The Jetty connector for a Unix-domain socket, which serves this user's processes on this machine
/// at half the CPU cost of TCP over loopback. When it stops, it closes all connections and removes
/// the socket. As in [Listener], the acceptor thread is never interrupted.
final class LocalListener extends UnixDomainServerConnector {
  /// Large enough for a whole response buffer, if the system allows it. With a smaller send buffer,
  /// the rest of each write has to wait for the selector and three thread switches, which can take
  /// half of a download's time.
  private static final int SEND_BUFFER_BYTES = (int) ByteUnits.MIB;

  private final AcceptedChannels channels = new AcceptedChannels();
  private final Path path;

  /// @param path the socket's path. An existing file is replaced, so no other process may be using
  ///   it
  LocalListener(Server server, Path path, HttpConnectionFactory factory) {
    super(server, 1, 1, factory);
    this.path = path;
    setUnixDomainPath(path);
    setAcceptedSendBufferSize(SEND_BUFFER_BYTES);
  }

  /// Whether a path is short enough for the address of a socket.
  static boolean fits(Path path) {
    return path.toString().getBytes(StandardCharsets.UTF_8).length < MAX_UNIX_DOMAIN_PATH_LENGTH;
  }

  @Override
  protected void doStart() throws Exception {
    Files.deleteIfExists(path);
    super.doStart();
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
  }

  @Override
  protected void configure(SocketChannel channel) throws IOException {
    super.configure(channel);
    channels.accepted(channel);
  }

  @Override
  protected void onEndPointClosed(EndPoint endPoint) {
    channels.closed(endPoint);
    super.onEndPointClosed(endPoint);
  }

  @Override
  protected void interruptAcceptors() {}

  @Override
  protected void doStop() throws Exception {
    try {
      super.doStop();
    } finally {
      channels.closeAll();
      Files.deleteIfExists(path);
    }
  }
}
