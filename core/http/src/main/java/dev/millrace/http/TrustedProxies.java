package dev.millrace.http;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The reverse proxies whose `X-Forwarded-For` and `X-Forwarded-Proto` are trusted.
public record TrustedProxies(List<Network> networks) {
  /// Trusts no proxy.
  public static final TrustedProxies NONE = new TrustedProxies(List.of());

  public TrustedProxies {
    networks = List.copyOf(networks);
  }

  /// The addresses whose first `bits` bits are those of `address` (RFC 4632).
  public record Network(InetAddress address, int bits) {
    boolean contains(InetAddress other) {
      byte[] networkBytes = address.getAddress();
      byte[] otherBytes = other.getAddress();
      // The XOR has a 1 wherever the addresses differ. They share the prefix if all those bits lie
      // after it: for `10.0.0.0/24`, within the last 8 bits.
      return networkBytes.length == otherBytes.length
          && new BigInteger(1, networkBytes).xor(new BigInteger(1, otherBytes)).bitLength()
              <= networkBytes.length * Byte.SIZE - bits;
    }
  }

  /// Parses the configured list of trusted proxies.
  ///
  /// @param entries such as `10.0.0.5`, `10.0.0.0/24` or `::1`
  /// @throws MillraceException CONFIGURATION
  public static TrustedProxies parse(List<String> entries) {
    return new TrustedProxies(entries.stream().map(TrustedProxies::network).toList());
  }

  private static Network network(String entry) {
    String[] parts = entry.split("/", 2);
    Optional<InetAddress> address = Hosts.literal(parts[0]);
    if (address.isPresent() && (parts.length == 1 || parts[1].matches("\\d{1,3}"))) {
      int addressBits = address.get().getAddress().length * Byte.SIZE;
      int bits = parts.length == 1 ? addressBits : Integer.parseInt(parts[1]);
      if (bits <= addressBits) {
        return new Network(address.get(), bits);
      }
    }
    throw new MillraceException(
        ErrorCode.CONFIGURATION,
        "proxy '%s': not an address or a network: use a value such as 10.0.0.5 or 10.0.0.0/24"
            .formatted(Text.printable(entry)));
  }

  public boolean contains(InetAddress address) {
    return networks.stream().anyMatch(network -> network.contains(address));
  }

  /// Returns the client's address: the rightmost one that isn't a trusted proxy. Each proxy appends
  /// its caller's address, so the entries further left are only the client's own claims.
  ///
  /// @param peer the remote address of the connection
  /// @param forwardedFor the entries of `X-Forwarded-For`
  InetAddress client(InetAddress peer, List<String> forwardedFor) {
    InetAddress client = peer;
    for (String entry : forwardedFor.reversed()) {
      if (!contains(client)) {
        break;
      }
      // Strip any port, as in `10.0.0.5:4711` or `[::1]:4711`.
      Optional<InetAddress> caller =
          Hosts.literal(entry.replaceFirst("^(\\[.*]|[\\d.]+):\\d{1,5}$", "$1"));
      if (caller.isEmpty()) {
        break;
      }
      client = caller.get();
    }
    return client;
  }
}
