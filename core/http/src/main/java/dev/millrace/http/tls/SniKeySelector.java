package dev.millrace.http.tls;

import dev.millrace.base.MillraceException;
import java.security.Principal;
import java.util.function.Supplier;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TLS key manager that chooses the server's certificate by the name that the client requests
/// (SNI). A request for `ServerCertificates.INTERNAL_NAME` gets the internal certificate, and any
/// other gets the public one.
final class SniKeySelector extends KeySelector {
  private static final Logger LOG = LoggerFactory.getLogger(SniKeySelector.class);

  private static final String INTERNAL = "internal";

  private final Supplier<Credential> forPublic;
  private final Supplier<Credential> internal;

  SniKeySelector(Supplier<Credential> forPublic, Supplier<Credential> internal) {
    this.forPublic = forPublic;
    this.internal = internal;
  }

  SSLContext context() {
    return ChainTrust.context("TLS", new KeyManager[] {this}, new TrustManager[0]);
  }

  @Override
  protected Credential credential(String alias) {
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
    String alias = wantsInternal ? INTERNAL : ALIAS;
    try {
      // The JDK asks once for each key type that the client supports. Null means that this server
      // has no key of that type.
      return credential(alias).key().getAlgorithm().equals(keyType) ? alias : null;
    } catch (MillraceException e) {
      LOG.error("event=certificate-missing reason=\"{}\"", e.getMessage());
      throw e;
    }
  }
}
