package dev.millrace.net.trust;

import dev.millrace.base.Check;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/// A private key with its certificate chain: the key's own certificate first, followed by each
/// issuer's except the root's. `toString` doesn't reveal the key.
public record Credential(PrivateKey key, List<X509Certificate> chain) {
  public Credential {
    chain = List.copyOf(chain);
    Check.that(!chain.isEmpty(), "a key without a certificate");
  }

  /// The key's own certificate.
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  @Override
  public String toString() {
    return "Credential[" + certificate().getSubjectX500Principal() + "]";
  }
}
