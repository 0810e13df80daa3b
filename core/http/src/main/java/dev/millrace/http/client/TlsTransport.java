package dev.millrace.http.client;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Quietly;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// A TLS connection over TCP. The peer is verified only by the context's trust manager.
final class TlsTransport implements Transport {
  /// The maximum plaintext size of one TLS record (RFC 8446 section 5.1). Output is buffered to
  /// this size, so that the head and body of a small request share one record.
  private static final int RECORD_BYTES = (int) (16 * ByteUnits.KIB);

  private static final Duration FIRST_HANDSHAKE = Duration.ofSeconds(30);

  private final Socket socket;
  private final SSLSocket tls;
  private final InputStream in;
  private final OutputStream out;

  private TlsTransport(Socket socket, SSLSocket tls) throws IOException {
    this.socket = socket;
    this.tls = tls;
    this.in = tls.getInputStream();
    this.out = new BufferedOutputStream(tls.getOutputStream(), RECORD_BYTES);
  }

  /// Connects to a server and completes the TLS handshake.
  ///
  /// @param atMost the timeout for connecting and the handshake together
  /// @param first whether to allow extra time for loading the TLS classes, as a [ConnectionPool]
  ///   may until its first handshake succeeds. The timeout is then 30 seconds instead, but the
  ///   handshake still fails if the server is silent for twice as long as `atMost`
  static TlsTransport connect(
      TlsChoice.Settings settings, String host, int port, Duration atMost, boolean first)
      throws IOException {
    Socket socket = new Socket();
    Duration totalTimeout = first ? FIRST_HANDSHAKE : atMost;
    ConnectionTimeout limit = ConnectionTimeout.start(totalTimeout, () -> Quietly.close(socket));
    try {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      socket.connect(new InetSocketAddress(host, port), PlainTransport.millis(atMost));
      // The context finds the session to resume by host and port.
      SSLSocket tls =
          (SSLSocket) settings.context().getSocketFactory().createSocket(socket, host, port, true);
      if (settings.serverName().isPresent()) {
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(settings.serverName().get())));
        tls.setSSLParameters(parameters);
      }
      tls.setSoTimeout(PlainTransport.millis(atMost.multipliedBy(2)));
      tls.startHandshake();
      tls.setSoTimeout(0);
      return new TlsTransport(socket, tls);
    } catch (IOException | RuntimeException e) {
      Quietly.close(socket);
      if (limit.expired()) {
        throw new SocketTimeoutException(
            "no TLS connection within " + totalTimeout.toMillis() + " ms");
      }
      throw e;
    } finally {
      limit.close();
    }
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    return in.read(target, offset, length);
  }

  @Override
  public int readArrived(byte[] target) throws IOException {
    if (in.available() == 0 && socket.getInputStream().available() == 0) {
      return 0;
    }
    // The available bytes may be only part of a record, or an internal TLS message. A read would
    // then block, so limit it to 1 ms.
    tls.setSoTimeout(1);
    try {
      return in.read(target, 0, target.length);
    } catch (SocketTimeoutException e) {
      return 0;
    } finally {
      tls.setSoTimeout(0);
    }
  }

  @Override
  public void write(ByteBuffer... parts) throws IOException {
    for (ByteBuffer part : parts) {
      out.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    out.flush();
  }

  /// Closes the socket without sending TLS's `close_notify`, which would block behind a hung write.
  @Override
  public void close() {
    Quietly.close(socket);
  }
}
