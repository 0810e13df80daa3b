package dev.millrace.net.trust;

import dev.millrace.base.Clock;
import dev.millrace.model.ClusterId;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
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

/// A certificate authority (RFC 5280). Each cluster has two:
///
/// ```
/// root ──► certificates of nodes
///   └────► masters ──► certificates of masters
/// ```
///
/// Masters are the nodes that replicate the catalog. Connections that are reserved for them trust
/// only the masters' authority, and so reject ordinary node certificates. Thread-safe.
public final class CertificateAuthority {
  /// The validity period of a node's certificate.
  public static final Duration NODE_LIFETIME = Duration.ofHours(24);

  /// An authority is valid at all times, because the clock may be wrong when the cluster is
  /// created, and replacing an authority requires all nodes to rejoin. RFC 5280, section 4.1.2.5,
  /// defines this end date to mean "no expiry".
  private static final Validity UNLIMITED_VALIDITY =
      new Validity(Instant.EPOCH, Instant.parse("9999-12-31T23:59:59Z"));

  /// Certificates are backdated by this much, so that they are immediately valid on nodes whose
  /// clocks are slow.
  private static final Duration CLOCK_SKEW_ALLOWANCE = Duration.ofHours(1);

  private static final String CURVE = "secp256r1";
  private static final String SIGNATURE = "SHA256withECDSA";
  private static final int SERIAL_BITS = 120;

  private record Validity(Instant begin, Instant end) {}

  private final Credential credential;
  private final boolean isRoot;
  private final Clock clock;
  private final SecureRandom random;

  private CertificateAuthority(
      Credential credential, boolean isRoot, Clock clock, SecureRandom random) {
    this.credential = credential;
    this.isRoot = isRoot;
    this.clock = clock;
    this.random = random;
  }

  /// The root authority of a new cluster.
  public static CertificateAuthority create(ClusterId cluster, Clock clock, SecureRandom random) {
    KeyPair pair = newKeyPair(random);
    X500Name name = Identity.name(cluster, "root");
    X509Certificate certificate =
        new CertificateDraft(name, name, pair.getPublic(), UNLIMITED_VALIDITY)
            .authority(/* maxPathLength= */ 1)
            .sign(pair.getPrivate(), random);
    return new CertificateAuthority(
        new Credential(pair.getPrivate(), List.of(certificate)), /* isRoot= */ true, clock, random);
  }

  /// Restores an authority from its saved key and certificate.
  public static CertificateAuthority of(Credential credential, Clock clock, SecureRandom random) {
    X509Certificate certificate = credential.certificate();
    boolean isRoot =
        certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
    return new CertificateAuthority(credential, isRoot, clock, random);
  }

  /// Creates the intermediate authority for masters' certificates. Call this on the root.
  public CertificateAuthority forMasters(ClusterId cluster) {
    KeyPair pair = newKeyPair(random);
    X509Certificate certificate =
        draft(Identity.name(cluster, "masters"), pair.getPublic(), UNLIMITED_VALIDITY)
            .authority(/* maxPathLength= */ 0)
            .sign(credential.key(), random);
    return new CertificateAuthority(
        new Credential(pair.getPrivate(), List.of(certificate)),
        /* isRoot= */ false,
        clock,
        random);
  }

  /// Returns the authority's private key and its certificate.
  public Credential credential() {
    return credential;
  }

  /// Certifies a node's key for [#NODE_LIFETIME].
  ///
  /// @return the certificate, with those of the authorities between it and the root
  public List<X509Certificate> certify(Identity identity, PublicKey key) {
    Instant now = Instant.ofEpochMilli(clock.currentMillis());
    Validity validity = new Validity(now.minus(CLOCK_SKEW_ALLOWANCE), now.plus(NODE_LIFETIME));
    X509Certificate certificate =
        draft(Identity.name(identity.cluster(), identity.node().toString()), key, validity)
            .node(identity)
            .sign(credential.key(), random);
    List<X509Certificate> chain = new ArrayList<>();
    chain.add(certificate);
    if (!isRoot) {
      chain.add(credential.certificate());
    }
    return chain;
  }

  /// Generates a new key for a node, and issues a certificate for it.
  public Credential newCredential(Identity identity) {
    KeyPair pair = newKeyPair(random);
    return new Credential(pair.getPrivate(), certify(identity, pair.getPublic()));
  }

  private CertificateDraft draft(X500Name subject, PublicKey key, Validity validity) {
    X500Name issuer =
        X500Name.getInstance(credential.certificate().getSubjectX500Principal().getEncoded());
    return new CertificateDraft(issuer, subject, key, validity);
  }

  /// A fresh key for TLS: ECDSA over P-256.
  public static KeyPair newKeyPair(SecureRandom random) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(CURVE), random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has " + CURVE, e);
    }
  }

  /// A builder for a certificate. Call `authority` or `node`, and then `sign`. The boolean that
  /// follows each extension's id says whether the extension is critical.
  private static final class CertificateDraft {
    private final X500Name issuer;
    private final X500Name subject;
    private final PublicKey key;
    private final Validity validity;
    private final List<Extension> extensions = new ArrayList<>();

    CertificateDraft(X500Name issuer, X500Name subject, PublicKey key, Validity validity) {
      this.issuer = issuer;
      this.subject = subject;
      this.key = key;
      this.validity = validity;
    }

    /// Adds the extensions that let the subject sign other certificates.
    ///
    /// @param maxPathLength how many intermediate authorities may follow this one in a chain
    CertificateDraft authority(int maxPathLength) {
      try {
        extensions.add(
            Extension.create(
                Extension.basicConstraints, true, new BasicConstraints(maxPathLength)));
        extensions.add(
            Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
        return this;
      } catch (IOException e) {
        throw unencodable(e);
      }
    }

    /// Adds the extensions for a node, which isn't an authority and may act as a TLS server and
    /// client. A custom extension holds the node's CURVE key, which identifies it over ZeroMQ.
    CertificateDraft node(Identity identity) {
      try {
        extensions.add(
            Extension.create(Extension.basicConstraints, true, new BasicConstraints(false)));
        extensions.add(
            Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)));
        extensions.add(
            Extension.create(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(
                    new KeyPurposeId[] {
                      KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    })));
        extensions.add(new Extension(Identity.CURVE_KEY, false, identity.curveKeyExtension()));
        return this;
      } catch (IOException e) {
        throw unencodable(e);
      }
    }

    X509Certificate sign(PrivateKey issuerKey, SecureRandom random) {
      // The serial number is random. Its extra top bit keeps it positive and of a fixed length.
      JcaX509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              issuer,
              new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS),
              Date.from(validity.begin()),
              Date.from(validity.end()),
              subject,
              key);
      try {
        for (Extension extension : extensions) {
          builder.addExtension(extension);
        }
        return new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(
                    new JcaContentSignerBuilder(SIGNATURE)
                        .setSecureRandom(random)
                        .build(issuerKey)));
      } catch (CertIOException e) {
        throw unencodable(e);
      } catch (OperatorCreationException | GeneralSecurityException e) {
        throw new IllegalStateException("bug: every JDK has " + SIGNATURE, e);
      }
    }

    private static IllegalStateException unencodable(IOException e) {
      return new IllegalStateException("bug: an extension that can't be encoded", e);
    }
  }
}
