package dev.millrace.http;

import javax.net.ssl.SSLContext;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/// Sets up TLS for a connector. This is a separate class so that servers without TLS don't load the
/// TLS classes.
final class Tls {
  private Tls() {}

  /// Returns a factory that detects TLS from a connection's first bytes. Other connections are
  /// passed to the connector's next protocol.
  ///
  /// @param inner the protocol used inside TLS
  static ConnectionFactory detector(SSLContext context, HttpConnectionFactory inner) {
    return new DetectorConnectionFactory(factory(context, true, inner.getProtocol()));
  }

  /// @param requestClientCertificate whether clients are asked for a certificate
  static SslConnectionFactory factory(
      SSLContext context, boolean requestClientCertificate, String inner) {
    SslContextFactory.Server settings = new SslContextFactory.Server();
    settings.setSslContext(context);
    settings.setWantClientAuth(requestClientCertificate);
    settings.setSniRequired(false);
    SslConnectionFactory tls = new SslConnectionFactory(settings, inner);
    // Don't add Jetty's `SecureRequestCustomizer`. It checks host names, which are irrelevant here.
    tls.setEnsureSecureRequestCustomizer(false);
    return tls;
  }
}
