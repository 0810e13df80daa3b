package dev.millrace.http.client;

import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Decides whether and how a TCP connection to one server uses TLS. It is asked for each new
/// connection, from any thread.
@FunctionalInterface
public interface TlsChoice {
  /// Never uses TLS.
  TlsChoice PLAIN = (_, _) -> Optional.empty();

  /// Returns the TLS settings for a server, or nothing for a plain connection.
  Optional<Settings> choose(String host, int port) throws IOException;

  /// Always uses TLS with these settings.
  static TlsChoice of(SSLContext context, Optional<String> serverName) {
    Optional<Settings> settings = Optional.of(new Settings(context, serverName));
    return (_, _) -> settings;
  }

  /// The settings for a TLS handshake.
  ///
  /// @param context verifies the server. Sessions are resumed as long as the same context is used
  /// @param serverName the SNI name to request (RFC 6066), or empty to use the host name
  record Settings(SSLContext context, Optional<String> serverName) {}
}
