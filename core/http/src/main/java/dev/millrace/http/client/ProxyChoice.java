package dev.millrace.http.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Url;
import dev.millrace.http.Hosts;
import dev.millrace.http.TrustedProxies;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Chooses the HTTP proxy for a server from the environment variables `https_proxy` and `no_proxy`,
/// in lower or upper case. Loopback is always reached directly. No DNS lookups are made.
///
/// `no_proxy` is a comma-separated list. An entry is `*`, a domain (which includes its subdomains),
/// an IP address, or a network such as `10.0.0.0/8`.
public final class ProxyChoice {
  private ProxyChoice() {}

  /// The proxy for requests to a URL. Requests without TLS use none.
  ///
  /// @throws MillraceException CONFIGURATION when the proxy is needed and can't be used
  public static Optional<InetSocketAddress> forRequests(
      URI url, Function<String, Optional<String>> variables) {
    return url.getScheme().equals("https") ? forTunnel(url, variables) : Optional.empty();
  }

  /// The proxy for a connection that needs a tunnel whatever its scheme, as a WebSocket does.
  ///
  /// @throws MillraceException CONFIGURATION when the proxy is needed and can't be used
  public static Optional<InetSocketAddress> forTunnel(
      URI url, Function<String, Optional<String>> variables) {
    String host = Url.of(url).host().toLowerCase(Locale.ROOT);
    boolean direct =
        Hosts.isLoopback(host)
            || Stream.of(variable("no_proxy", variables).orElse("").split(",", -1))
                .anyMatch(entry -> covers(entry.strip().toLowerCase(Locale.ROOT), host));
    if (direct) {
      return Optional.empty();
    }
    return variable("https_proxy", variables)
        .map(text -> parse(text, "https_proxy", "use HOST:PORT, or add this server to no_proxy"));
  }

  /// Parses `HOST[:PORT]` or `http://HOST[:PORT]`. The error message doesn't repeat the text,
  /// because it may contain a password.
  ///
  /// @param source where the text came from, for the error message
  /// @throws MillraceException CONFIGURATION
  public static InetSocketAddress parse(String text, String source, String remedy) {
    return Url.parse(text.contains("://") ? text : "http://" + text)
        .filter(url -> !url.secure())
        .map(url -> InetSocketAddress.createUnresolved(url.host(), url.port()))
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.CONFIGURATION,
                source + ": only HTTP proxies without a password are supported: " + remedy));
  }

  /// Whether one `no_proxy` entry matches a host. The entries `lab.org`, `.lab.org` and `*.lab.org`
  /// all match both `lab.org` and its subdomains.
  private static boolean covers(String entry, String host) {
    if (entry.equals("*")) {
      return true;
    }
    Optional<InetAddress> address = Hosts.literal(host);
    if (address.isEmpty()) {
      String domain = entry.replaceFirst("^\\*?\\.", "");
      return !domain.isEmpty() && ("." + host).endsWith("." + domain);
    }
    try {
      // `TrustedProxies` is used here only because it can parse and match addresses and networks.
      return TrustedProxies.parse(List.of(entry)).contains(address.get());
    } catch (MillraceException _) {
      return false; // The entry is a host name, which can't match an IP address.
    }
  }

  private static Optional<String> variable(
      String name, Function<String, Optional<String>> variables) {
    return variables
        .apply(name)
        .or(() -> variables.apply(name.toUpperCase(Locale.ROOT)))
        .filter(value -> !value.isBlank());
  }
}
