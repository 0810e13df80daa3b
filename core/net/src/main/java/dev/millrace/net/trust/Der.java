package dev.millrace.net.trust;

import dev.millrace.base.Bytes;
import dev.millrace.base.MillraceException;
import dev.millrace.http.tls.Credential;
import dev.millrace.http.tls.Pem;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;

/// Converts certificates and keys to and from DER. Decoding fails with INVALID_ARGUMENT.
public final class Der {
  private Der() {}

  public static Bytes of(X509Certificate certificate) {
    return Bytes.copyOf(Pem.der(certificate));
  }

  public static X509Certificate certificate(Bytes bytes) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(bytes.toArray()));
    } catch (GeneralSecurityException e) {
      throw unreadable("certificate", e);
    }
  }

  public static PublicKey publicKey(Bytes bytes) {
    try {
      return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(bytes.toArray()));
    } catch (GeneralSecurityException e) {
      throw unreadable("public key", e);
    }
  }

  /// Decodes a private key in PKCS #8, together with its certificate chain.
  public static Credential credential(Bytes key, List<Bytes> chain) {
    try {
      return new Credential(
          KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key.toArray())),
          chain.stream().map(Der::certificate).toList());
    } catch (GeneralSecurityException e) {
      throw unreadable("private key", e);
    }
  }

  private static MillraceException unreadable(String what, GeneralSecurityException cause) {
    return MillraceException.invalid(
        what + ": it can't be read: see docs/design/protocol.md", cause);
  }
}
