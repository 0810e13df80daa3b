package dev.millrace.http.tls;

import dev.millrace.base.MillraceException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TLS key manager that chooses the server's certificate by the name that the client requests
/// (SNI). A request for `ServerCertificates.INTERNAL_NAME` gets the internal certificate, and any
/// other gets the public one.
final class SniKeySelector extends X509ExtendedKeyManager {
  private static final Logger LOG = LoggerFactory.getLogger(SniKeySelector.class);
  private static final String PUBLIC = "public";
  private static final String INTERNAL = "internal";

  private final Supplier<ServerKey> forPublic;
  private final Supplier<ServerKey> internal;

  SniKeySelector(Supplier<ServerKey> forPublic, Supplier<ServerKey> internal) {
    this.forPublic = forPublic;
    this.internal = internal;
  }

  SSLContext context() {
    return ServerTrust.context(new KeyManager[] {this}, new TrustManager[0]);
  }

  private ServerKey key(String alias) {
    return (alias.equals(INTERNAL) ? internal : forPublic).get();
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
    boolean wantsInternal =
        engine.getHandshakeSession() instanceof ExtendedSSLSession session
            && session
                .getRequestedServerNames()
                .contains(new SNIHostName(ServerCertificates.INTERNAL_NAME));
    String alias = wantsInternal ? INTERNAL : PUBLIC;
    try {
      // The JDK asks once for each key type that the client supports. Null means that this server
      // has no key of that type.
      return key(alias).key().getAlgorithm().equals(keyType) ? alias : null;
    } catch (MillraceException e) {
      LOG.error("event=certificate-missing reason=\"{}\"", e.getMessage());
      throw e;
    }
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return key(alias).chain().toArray(new X509Certificate[0]);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key(alias).key();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {PUBLIC, INTERNAL};
  }

  @Override
  public String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return PUBLIC;
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[0];
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return null;
  }
}
