package dev.millrace.http.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the certificate authorities that the operating system trusts. The Java runtime bundled
/// with Millrace has its own list, which lacks any authorities that an administrator has added to
/// the system.
final class SystemAuthorities {
  private static final Logger LOG = LoggerFactory.getLogger(SystemAuthorities.class);

  /// The paths of the CA bundle on Debian, Arch and Alpine, on older Red Hat, on newer Red Hat, and
  /// on SUSE.
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/ca-bundle.pem");

  private SystemAuthorities() {}

  /// Reads the certificates in the file given by `SSL_CERT_FILE`, as OpenSSL does, or else in the
  /// system's bundle. Returns an empty list if the Java property `javax.net.ssl.trustStore` is set,
  /// because that property then decides which authorities are trusted.
  static List<Certificate> read() {
    if (System.getProperty("javax.net.ssl.trustStore") != null) {
      return List.of();
    }
    return Stream.concat(
            Stream.ofNullable(System.getenv("SSL_CERT_FILE"))
                .filter(name -> !name.isEmpty())
                .map(Path::of),
            BUNDLES.stream().map(Path::of).filter(Files::exists))
        .findFirst()
        .map(SystemAuthorities::read)
        .orElse(List.of());
  }

  private static List<Certificate> read(Path bundle) {
    try (InputStream pem = Files.newInputStream(bundle)) {
      return new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(pem));
    } catch (IOException | GeneralSecurityException e) {
      LOG.warn("event=authorities-not-read file=\"{}\" reason=\"{}\"", bundle, e.toString());
      return List.of();
    }
  }
}
