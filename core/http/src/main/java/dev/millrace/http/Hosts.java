package dev.millrace.http;

import dev.millrace.base.Url;
import java.net.InetAddress;
import java.util.Optional;

/// Classifies host names and addresses by their text alone, without DNS lookups.
public final class Hosts {
  /// The wildcard address. A server that binds it listens on every network interface.
  public static final String ALL_INTERFACES = "0.0.0.0";

  private Hosts() {}

  /// Parses an IP address literal, with or without brackets. Returns empty for a host name.
  public static Optional<InetAddress> literal(String text) {
    if (!text.contains(":") && !text.matches("\\d{1,3}(\\.\\d{1,3}){3}")) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Whether a host is `localhost` or an address of loopback.
  public static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /// Whether an address can't be reached from the Internet.
  public static boolean isPrivate(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean uniqueLocal = bytes.length == 16 && (bytes[0] & 0xfe) == 0xfc; // RFC 4193
    return address.isLoopbackAddress()
        || address.isSiteLocalAddress()
        || address.isLinkLocalAddress()
        || uniqueLocal;
  }

  /// Whether a URL's host is loopback, so that it refers to whichever machine opens it.
  public static boolean isLoopbackUrl(String url) {
    return Url.parse(url).filter(it -> isLoopback(it.host())).isPresent();
  }
}
