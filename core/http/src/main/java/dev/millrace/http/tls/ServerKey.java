package dev.millrace.http.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/// A server's private key and certificate chain. The chain starts with the server's own
/// certificate, followed by its issuers.
public record ServerKey(PrivateKey key, List<X509Certificate> chain) {
  public ServerKey {
    chain = List.copyOf(chain);
  }

  /// Leaves the key out: it is a secret.
  @Override
  public String toString() {
    return "ServerKey[" + chain.getFirst().getSubjectX500Principal() + "]";
  }
}
