package dev.millrace.http.tls;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Lets a client judge the certificate of a server during the handshake.
public final class ServerTrust extends X509ExtendedTrustManager {
  private final Consumer<Shown> judge;

  private ServerTrust(Consumer<Shown> judge) {
    this.judge = judge;
  }

  /// A context for clients.
  ///
  /// @param judge refuses with a [MillraceException], which becomes a cause of the handshake's
  ///   failure
  public static SSLContext context(Consumer<Shown> judge) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[] {new ServerTrust(judge)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has TLS", e);
    }
  }

  /// What a server shows in a handshake that is under way.
  ///
  /// @param chain its own certificate first
  public record Shown(List<X509Certificate> chain, String authType, SSLSocket socket) {
    public Fingerprint fingerprint() {
      return Fingerprint.of(chain.getFirst());
    }

    /// Whether an authority that the JDK trusts has certified it for the host that is called.
    public boolean publiclyTrusted() {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      try {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        var trust = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        if (trust.getAcceptedIssuers().length == 0) {
          return false;
        }
        trust.checkServerTrusted(chain.toArray(new X509Certificate[0]), authType, socket);
        return true;
      } catch (GeneralSecurityException _) {
        return false;
      }
    }

    /// Why it is neither this authority's own certificate nor a valid one below it, if so. A
    /// certificate that begins in the future is valid: that only shows that one clock is wrong.
    public Optional<String> problemUnder(X509Certificate authority, Clock clock) {
      List<X509Certificate> below =
          chain.stream().takeWhile(certificate -> !certificate.equals(authority)).toList();
      try {
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(
            Date.from(
                below.stream()
                    .map(certificate -> certificate.getNotBefore().toInstant())
                    .reduce(
                        Instant.ofEpochMilli(clock.currentMillis()),
                        BinaryOperator.maxBy(Comparator.naturalOrder()))));
        CertPathValidator.getInstance("PKIX")
            .validate(CertificateFactory.getInstance("X.509").generateCertPath(below), parameters);
        return Optional.empty();
      } catch (GeneralSecurityException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    try {
      judge.accept(new Shown(List.of(chain), authType, (SSLSocket) socket));
    } catch (MillraceException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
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
    return new CertificateException("only the sockets of clients use this context");
  }
}
