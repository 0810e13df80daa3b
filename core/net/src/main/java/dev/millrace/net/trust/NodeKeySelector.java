package dev.millrace.net.trust;

import dev.millrace.http.tls.ChainTrust;
import dev.millrace.http.tls.Credential;
import dev.millrace.http.tls.KeySelector;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// A TLS key manager that always presents this node's newest certificate, whatever the peer asks
/// for. The certificate can be renewed at any time, and open connections keep the one that they
/// started with. Thread-safe.
public final class NodeKeySelector extends KeySelector {

  private volatile Credential newest;

  public NodeKeySelector(Credential first) {
    this.newest = first;
  }

  /// Presents this certificate in all further handshakes.
  public void renew(Credential next) {
    newest = next;
  }

  public Credential newest() {
    return newest;
  }

  /// Creates a TLS context for connections to and from the peers that `trust` accepts. Reuse the
  /// context to allow session resumption.
  public SSLContext context(PeerTrust trust) {
    return ChainTrust.context("TLSv1.3", new KeyManager[] {this}, new TrustManager[] {trust});
  }

  @Override
  protected Credential credential(String alias) {
    return newest;
  }
}
