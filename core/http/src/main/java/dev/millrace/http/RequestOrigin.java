package dev.millrace.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Arrays;
import java.util.List;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Request;

/// The client that sent a request, taking trusted reverse proxies into account. [Exchange] has more
/// on the three values.
///
/// @param address the client's IP address, or `local` for the Unix socket
/// @param secure whether the client used HTTPS
/// @param confidential whether nobody else can read the request, because it used HTTPS or came from
///   this machine without a proxy
record RequestOrigin(String address, boolean secure, boolean confidential) {
  private static final RequestOrigin LOCAL_SOCKET = new RequestOrigin("local", false, true);
  private static final String FOR = "X-Forwarded-For";
  private static final String PROTO = "X-Forwarded-Proto";
  private static final List<String> SET_BY_PROXIES =
      List.of(FOR, PROTO, "X-Forwarded-Host", "X-Real-IP", "Forwarded", "Via");

  static RequestOrigin of(Request request, TrustedProxies proxies) {
    var connection = request.getConnectionMetaData();
    if (!(connection.getRemoteSocketAddress() instanceof InetSocketAddress remote)) {
      return connection.getLocalSocketAddress() instanceof UnixDomainSocketAddress
          ? LOCAL_SOCKET
          : new RequestOrigin("unknown", false, false); // The connection is closed.
    }
    InetAddress peer = remote.getAddress();
    HttpFields headers = request.getHeaders();
    boolean forwarded = SET_BY_PROXIES.stream().anyMatch(headers::contains);
    // Only a trusted proxy's headers are believed. The request then counts as secure only if every
    // proxy on the way reports HTTPS.
    if (forwarded && proxies.contains(peer)) {
      List<String> schemes = entries(headers, PROTO);
      boolean secure = !schemes.isEmpty() && schemes.stream().allMatch("https"::equalsIgnoreCase);
      return new RequestOrigin(
          proxies.client(peer, entries(headers, FOR)).getHostAddress(), secure, secure);
    }
    // A forwarded request from loopback isn't confidential, because a proxy on this machine may
    // have received it unencrypted from elsewhere.
    boolean secure = connection.isSecure();
    return new RequestOrigin(
        peer.getHostAddress(), secure, secure || (peer.isLoopbackAddress() && !forwarded));
  }

  /// Splits a header into its comma-separated entries, ignoring quotes. If quotes were honoured, a
  /// client could send an unclosed quote that swallows the entry appended by the proxy.
  private static List<String> entries(HttpFields headers, String name) {
    return headers.getValuesList(name).stream()
        .flatMap(value -> Arrays.stream(value.split(",", -1)))
        .map(String::strip)
        .toList();
  }
}
