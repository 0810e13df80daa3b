package dev.millrace.console.connect;

import dev.millrace.base.Url;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/// Works out the address and certificate that a client needs to reach this gateway.
///
/// Clients get the address that the browser used, because it is known to work from the user's
/// computer. The address that a node sees for itself may not, for example in a container. The
/// exception is S3 behind a proxy or at a separately configured address, for which clients get the
/// URL from the node's settings.
///
/// @param privateChain the gateway's certificate and its issuers; empty if clients already trust it
public record GatewayEndpoints(Supplier<List<X509Certificate>> privateChain, S3Address s3Address) {
  /// The endpoints of a gateway that has no certificate.
  public static final GatewayEndpoints PLAIN = new GatewayEndpoints(List::of, S3Address.CONFIGURED);

  /// Where the S3 endpoint is.
  public enum S3Address {
    /// On the same host as the console.
    SAME_HOST,
    /// At a separately configured address.
    CONFIGURED,
    /// Behind a reverse proxy, which has its own certificate.
    PROXIED
  }

  /// Returns the address and certificates for the HTTP API.
  ///
  /// @param console the console's URL in the browser
  /// @param proxied whether the browser came through a reverse proxy
  ClientTarget api(String console, boolean proxied) {
    return target(console, proxied);
  }

  /// Returns the address and certificates for S3. If S3 is on the console's host and there is no
  /// proxy, this is the browser's host with the S3 port.
  ///
  /// @param advertised the S3 URL according to the node's settings
  ClientTarget s3(String console, boolean proxied, String advertised) {
    if (proxied || s3Address != S3Address.SAME_HOST) {
      return target(advertised, s3Address == S3Address.PROXIED);
    }
    Url browser = Url.parse(console).orElseThrow();
    return target(
        new Url(browser.scheme(), browser.host(), Url.parse(advertised).orElseThrow().port(), "")
            .origin(),
        false);
  }

  private ClientTarget target(String url, boolean proxied) {
    return new ClientTarget(
        url, proxied || !url.startsWith("https:") ? List.of() : privateChain.get());
  }
}
