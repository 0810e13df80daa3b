package dev.millrace.http;

import dev.millrace.base.Url;
import java.net.InetAddress;
import java.util.Optional;

/// What the text of a host says by itself. Never asks the DNS.
public final class Hosts {
  /// The wildcard address. A server that binds it listens on every network interface.
  public static final String ALL_INTERFACES = "0.0.0.0";

  private Hosts() {}

  /// The address that a text spells out, with or without brackets.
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

  /// Whether a URL leads to this machine, on whichever machine it is opened.
  public static boolean isLoopbackUrl(String url) {
    return Url.parse(url).filter(it -> isLoopback(it.host())).isPresent();
  }
}
