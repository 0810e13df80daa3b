package dev.millrace.http.tls;

import dev.millrace.base.Clock;
import dev.millrace.http.Hosts;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// Creates a server's self-signed certificate. It isn't a CA certificate, so trusting it doesn't
/// make a user trust any other site.
final class SelfSignedCertificates {
  /// The lifetime is long because users remember the fingerprint, so the certificate should never
  /// need replacing.
  private static final Duration LIFETIME = Duration.ofDays(20 * 365L);

  private static final Duration CLOCK_SKEW_ALLOWANCE = Duration.ofDays(1);
  private static final int SERIAL_BITS = 120;

  private SelfSignedCertificates() {}

  /// @param hosts the host names and addresses that the certificate is valid for
  static ServerKey create(List<String> hosts, Clock clock) {
    SecureRandom random = new SecureRandom();
    BigInteger serial = new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS);
    // Clients look up a trusted certificate by its subject, so each node needs a different subject.
    X500Name name = new X500Name("O=Millrace,CN=Millrace " + serial.toString(16).substring(1, 9));
    Instant now = Instant.ofEpochMilli(clock.currentMillis());
    var names =
        new GeneralNames(
            hosts.stream().map(SelfSignedCertificates::name).toArray(GeneralName[]::new));
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      KeyPair pair = generator.generateKeyPair();
      Date from = Date.from(now.minus(CLOCK_SKEW_ALLOWANCE));
      Date until = Date.from(now.plus(LIFETIME));
      var signed =
          new JcaX509v3CertificateBuilder(name, serial, from, until, name, pair.getPublic())
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.extendedKeyUsage,
                  false,
                  new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
              .addExtension(Extension.subjectAlternativeName, false, names)
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()));
      return new ServerKey(
          pair.getPrivate(), List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException("bug: every JDK has ECDSA over P-256", e);
    }
  }

  /// Whether a host name or address is among a certificate's subject alternative names.
  static boolean covers(X509Certificate certificate, String host) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .map(name -> String.valueOf(name.get(1)))
              .anyMatch(name ->
                  name.equalsIgnoreCase(host)
                      || (Hosts.literal(name).isPresent()
                          && Hosts.literal(name).equals(Hosts.literal(host))));
    } catch (CertificateParsingException _) {
      return false;
    }
  }

  private static GeneralName name(String host) {
    String bare = host.replaceAll("[\\[\\]]", "");
    return new GeneralName(
        IPAddress.isValid(bare) ? GeneralName.iPAddress : GeneralName.dNSName, bare);
  }
}
