package dev.millrace.client.remote;

import dev.millrace.client.api.BearerToken;
import dev.millrace.http.client.TlsChoice;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/// The connection details of a gateway, which is a node that serves a cluster's API.
///
/// @param address `http://host:port` or `https://host:port`
/// @param socket its local socket, if it listens on this machine
/// @param own whether calls about a single node, such as adding a disk, go to this gateway. That is
///   the node that runs on the caller's own data directory (home), or the server at which the
///   caller has logged in
/// @param tls determines whether TLS is used, regardless of the address's scheme
public record Gateway(
    URI address, Optional<Path> socket, BearerToken token, boolean own, TlsChoice tls) {
  /// Describes a gateway whose certificate, under `https`, must be from an authority that the JDK
  /// or the system trusts.
  public Gateway(URI address, Optional<Path> socket, BearerToken token, boolean own) {
    this(
        address,
        socket,
        token,
        own,
        "https".equals(address.getScheme())
            ? CertificateTrust.of(address, Optional.empty())
            : TlsChoice.PLAIN);
  }
}
