package dev.millrace.gateway;

import dev.millrace.client.api.BearerToken;
import dev.millrace.http.HttpConfig;
import dev.millrace.http.HttpLimits;
import dev.millrace.http.tls.ServerCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The configuration of a node's API server.
///
/// @param bind the address or host name to listen on
/// @param port the port, or 0 for any free port
/// @param localSocket the Unix socket for processes of the same user, if any
/// @param token supplies the node's administrator token, which may change while the API is running
/// @param hosts the host names that clients may use, in addition to `bind` and the loopback names
/// @param site the settings for how users reach this gateway, such as its public URL and proxies
/// @param https the server's certificates, or empty to serve only plain HTTP
public record ApiConfig(
    String bind,
    int port,
    Optional<Path> localSocket,
    Supplier<BearerToken> token,
    List<String> hosts,
    HttpLimits limits,
    Site site,
    Optional<ServerCertificates> https) {
  public ApiConfig {
    hosts = List.copyOf(hosts);
  }

  /// Returns the settings for the HTTP server. The API uses neither raw paths (which may contain
  /// `//` or `..`) nor mutual TLS.
  HttpConfig http() {
    return new HttpConfig(
        bind,
        port,
        false,
        localSocket,
        Optional.empty(),
        https.map(certificates -> certificates::context),
        site.proxies(),
        limits);
  }
}
