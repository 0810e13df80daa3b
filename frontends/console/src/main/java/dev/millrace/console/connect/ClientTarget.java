package dev.millrace.console.connect;

import dev.millrace.base.Url;
import dev.millrace.http.Hosts;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.http.tls.Pem;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// An address for a client to connect to.
///
/// @param chain the certificates that the client must be configured to trust, starting with the
///   server's. It is empty if the client needs no such setup, as with plain HTTP or a proxy
record ClientTarget(String url, List<X509Certificate> chain) {
  Optional<String> fingerprint() {
    return chain.stream().findFirst().map(it -> Fingerprint.of(it).text());
  }

  String pem() {
    return chain.stream().map(Pem::encode).collect(Collectors.joining());
  }

  String host() {
    return Url.parse(url).orElseThrow().host();
  }

  /// Whether a client that checks host names will accept the certificate. It may not, because a
  /// self-signed certificate is created at the node's first start, and lacks any host names and
  /// addresses that were added later.
  boolean certificateCoversHost() {
    if (chain.isEmpty()) {
      return true;
    }
    try {
      Collection<List<?>> names = chain.getFirst().getSubjectAlternativeNames();
      return names != null && names.stream().anyMatch(name -> matches(String.valueOf(name.get(1))));
    } catch (CertificateParsingException _) {
      return false;
    }
  }

  /// Whether a name in the certificate covers the host. IP addresses are compared by value. A host
  /// name also matches a wildcard for its first label, as `a.example.org` matches `*.example.org`.
  private boolean matches(String name) {
    String host = host();
    return Hosts.literal(host).isPresent()
        ? Hosts.literal(host).equals(Hosts.literal(name))
        : name.equalsIgnoreCase(host) || name.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*"));
  }
}
