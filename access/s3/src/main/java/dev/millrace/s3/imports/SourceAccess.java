package dev.millrace.s3.imports;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.s3.auth.RequestSigner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/// The credentials for the source, and whom to trust. Both come from the variables of the AWS
/// tools, and from nowhere else.
///
/// @param trust absent for the certificates of the JDK
public record SourceAccess(RequestSigner signer, Optional<SSLSocketFactory> trust) {
  /// Reads the variables. It fails with CONFIGURATION when one is missing or wrong.
  public static SourceAccess of(
      SourceAddress address, Function<String, Optional<String>> variables) {
    Function<String, Optional<String>> words =
        name -> variables.apply(name).map(value -> word(name, value));
    return new SourceAccess(
        new RequestSigner(
            words.apply("AWS_ACCESS_KEY_ID").orElseThrow(SourceAccess::noKey),
            variables.apply("AWS_SECRET_ACCESS_KEY").orElseThrow(SourceAccess::noKey),
            words.apply("AWS_SESSION_TOKEN"),
            words
                .apply("AWS_REGION")
                .or(() -> words.apply("AWS_DEFAULT_REGION"))
                .orElse("us-east-1")),
        variables
            .apply("AWS_CA_BUNDLE")
            .filter(_ -> address.server().getScheme().equals("https"))
            .map(SourceAccess::trusting));
  }

  /// Checks a value that goes into a header.
  private static String word(String name, String value) {
    if (!value.matches("[!-~]+")) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          name + ": it has a space, or a character that is not ASCII: correct it");
    }
    return value;
  }

  private static MillraceException noKey() {
    return new MillraceException(
        ErrorCode.CONFIGURATION,
        "source: no access key: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to a key of that"
            + " server");
  }

  private static SSLSocketFactory trusting(String file) {
    try (InputStream pem = Files.newInputStream(Path.of(file))) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        store.setCertificateEntry(Integer.toString(store.size()), one);
      }
      if (store.size() == 0) {
        throw new CertificateException("it is empty");
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException | InvalidPathException e) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          "AWS_CA_BUNDLE '"
              + Text.printable(file)
              + "': no certificate can be read from it: name a file with certificates in PEM",
          e);
    }
  }
}
