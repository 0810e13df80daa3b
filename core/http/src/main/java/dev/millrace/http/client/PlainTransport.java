package dev.millrace.http.client;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Quietly;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;

/// An unencrypted connection over TCP or a Unix-domain socket.
final class PlainTransport implements Transport {
  private static final int LOCAL_BUFFER_BYTES = (int) ByteUnits.MIB;

  private final SocketChannel channel;

  private PlainTransport(SocketChannel channel) {
    this.channel = channel;
  }

  static PlainTransport connect(String host, int port, Duration atMost) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      channel.socket().connect(new InetSocketAddress(host, port), millis(atMost));
      return new PlainTransport(channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /// Converts a timeout to at least 1 ms, because sockets interpret 0 as no timeout.
  static int millis(Duration atMost) {
    return (int) Math.max(1, atMost.toMillis());
  }

  /// Connects to a Unix-domain socket on this machine.
  static PlainTransport connect(Path socket) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.setOption(StandardSocketOptions.SO_SNDBUF, LOCAL_BUFFER_BYTES);
      channel.connect(UnixDomainSocketAddress.of(socket));
      return new PlainTransport(channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    return channel.read(ByteBuffer.wrap(target, offset, length));
  }

  @Override
  public int readArrived(byte[] target) throws IOException {
    channel.configureBlocking(false);
    try {
      return channel.read(ByteBuffer.wrap(target));
    } finally {
      channel.configureBlocking(true);
    }
  }

  @Override
  public void write(ByteBuffer... parts) throws IOException {
    // Each write passes all the buffers, so that they can go out in one system call. Buffers that
    // have been sent are empty, and are skipped.
    for (ByteBuffer part : parts) {
      while (part.hasRemaining()) {
        channel.write(parts);
      }
    }
  }

  @Override
  public void close() {
    Quietly.close(channel);
  }
}
