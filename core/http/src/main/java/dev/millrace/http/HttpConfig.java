package dev.millrace.http;

import dev.millrace.base.Check;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// A server's listening addresses, TLS settings and limits.
///
/// @param bind the address or host name of the interface
/// @param port 0 for any free port
/// @param rawPaths whether paths containing `//`, `%2F` or `..` are passed to the handler
///   unchanged, for frontends such as S3 whose paths contain object keys. Otherwise they are
///   rejected with 400
/// @param localSocket an additional Unix-domain socket, for processes of the same user
/// @param tls enables mutual TLS: the port accepts TLS as well as plain HTTP, and requests a client
///   certificate. An untrusted certificate fails the handshake, but a client may present none:
///   routes identify the client with [Exchange#peerCertificate]. The context determines the TLS
///   versions and how host names are checked
/// @param https enables ordinary HTTPS instead: the port accepts HTTPS as well as plain HTTP, and
///   requests no client certificate. The supplier is called for each TLS connection, and not before
///   the first. At most one of `tls` and `https` may be present
public record HttpConfig(
    String bind,
    int port,
    boolean rawPaths,
    Optional<Path> localSocket,
    Optional<SSLContext> tls,
    Optional<Supplier<SSLContext>> https,
    TrustedProxies proxies,
    HttpLimits limits) {
  public HttpConfig {
    Check.that(port >= 0 && port <= 65_535, "port %d", port);
    Check.that(tls.isEmpty() || https.isEmpty(), "two kinds of TLS on port %d", port);
  }
}
