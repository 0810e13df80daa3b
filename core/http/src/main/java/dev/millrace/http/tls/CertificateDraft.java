package dev.millrace.http.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A builder for a certificate (RFC 5280). Call [#authority] or [#endEntity], and then [#sign].
public final class CertificateDraft {
  private static final int SERIAL_BITS = 120;

  public record Validity(Instant begin, Instant end) {}

  private final JcaX509v3CertificateBuilder builder;
  private final SecureRandom random;

  public CertificateDraft(
      X500Name issuer, X500Name subject, PublicKey key, Validity validity, SecureRandom random) {
    // The serial number is random. Its extra top bit keeps it positive and of a fixed length.
    BigInteger serial = new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS);
    this.builder =
        new JcaX509v3CertificateBuilder(
            issuer, serial, Date.from(validity.begin()), Date.from(validity.end()), subject, key);
    this.random = random;
  }

  /// Lets the subject sign other certificates.
  ///
  /// @param maxPathLength how many intermediate authorities may follow this one in a chain
  public CertificateDraft authority(int maxPathLength) {
    return add(
            Extension.basicConstraints, /* critical= */ true, new BasicConstraints(maxPathLength))
        .add(Extension.keyUsage, /* critical= */ true, new KeyUsage(KeyUsage.keyCertSign));
  }

  /// Lets the subject authenticate itself for these purposes, but not sign certificates.
  public CertificateDraft endEntity(KeyPurposeId... purposes) {
    return add(Extension.basicConstraints, /* critical= */ true, new BasicConstraints(false))
        .add(Extension.keyUsage, /* critical= */ true, new KeyUsage(KeyUsage.digitalSignature))
        .add(Extension.extendedKeyUsage, /* critical= */ false, new ExtendedKeyUsage(purposes));
  }

  public CertificateDraft add(
      ASN1ObjectIdentifier extension, boolean critical, ASN1Encodable value) {
    try {
      builder.addExtension(extension, critical, value);
      return this;
    } catch (CertIOException e) {
      throw new IllegalStateException("bug: an extension that can't be encoded", e);
    }
  }

  public X509Certificate sign(PrivateKey issuerKey) {
    try {
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").setSecureRandom(random);
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(signer.build(issuerKey)));
    } catch (OperatorCreationException | GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has ECDSA with SHA-256", e);
    }
  }
}
