package dev.millrace.http.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Accepts the server's certificate if it has a known fingerprint, or if an authority that the JDK
/// trusts has issued it for the server's name. It is for the JDK's `HttpClient`.
public final class PinnedTrust extends X509ExtendedTrustManager {
  private final Optional<Fingerprint> pinned;

  private PinnedTrust(Optional<Fingerprint> pinned) {
    this.pinned = pinned;
  }

  public static SSLContext context(Optional<Fingerprint> pinned) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[] {new PinnedTrust(pinned)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has TLS", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    Fingerprint shown = Fingerprint.of(chain[0]);
    if (pinned.equals(Optional.of(shown))) {
      return;
    }
    try {
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      ((X509ExtendedTrustManager) factory.getTrustManagers()[0])
          .checkServerTrusted(chain, authType, engine);
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new CertificateException(
          "its certificate can't be verified, and has the fingerprint " + shown, e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  private static CertificateException unsupported() {
    return new CertificateException("only the engines of clients use this context");
  }
}
