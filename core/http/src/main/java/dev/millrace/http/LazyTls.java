package dev.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.component.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Serves HTTPS with a TLS context that is looked up for each connection. This lets a server start
/// without loading the TLS classes, and change its certificate while running. Thread-safe.
final class LazyTls extends AbstractConnectionFactory implements ConnectionFactory.Detecting {
  /// The type byte of a TLS connection's first record (RFC 8446 section 5.1). No HTTP method starts
  /// with it.
  private static final byte HANDSHAKE = 22;

  private final Supplier<SSLContext> contexts;
  private final String inner;

  @GuardedBy("this")
  private @Nullable SslConnectionFactory current;

  /// @param inner the protocol that is spoken inside TLS
  LazyTls(Supplier<SSLContext> contexts, String inner) {
    super("SSL");
    this.contexts = contexts;
    this.inner = inner;
  }

  @Override
  public Detection detect(ByteBuffer buffer) {
    if (!buffer.hasRemaining()) {
      return Detection.NEED_MORE_BYTES;
    }
    return buffer.get(buffer.position()) == HANDSHAKE
        ? Detection.RECOGNIZED
        : Detection.NOT_RECOGNIZED;
  }

  @Override
  public Connection newConnection(Connector connector, EndPoint endPoint) {
    return factory().newConnection(connector, endPoint);
  }

  private synchronized SslConnectionFactory factory() {
    SSLContext context = contexts.get();
    if (current == null || !context.equals(current.getSslContextFactory().getSslContext())) {
      SslConnectionFactory next = Tls.factory(context, false, inner);
      LifeCycle.start(next);
      current = next;
    }
    return current;
  }
}
