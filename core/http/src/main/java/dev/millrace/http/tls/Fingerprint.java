package dev.millrace.http.tls;

import dev.millrace.base.Digests;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/// The SHA-256 of a certificate, as browsers and `openssl x509 -fingerprint -sha256` show it.
///
/// @param text 32 pairs of upper-case hexadecimal digits, separated by colons
public record Fingerprint(String text) {
  private static final HexFormat PAIRS = HexFormat.ofDelimiter(":").withUpperCase();

  public static Fingerprint of(X509Certificate certificate) {
    return new Fingerprint(PAIRS.formatHex(Digests.sha256().digest(Pem.der(certificate))));
  }

  /// Reads a fingerprint in either case, with or without colons.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static Fingerprint parse(String text) {
    String digits = text.replaceAll("[: ]", "");
    if (!digits.matches("\\p{XDigit}{64}")) {
      throw MillraceException.invalid(
          "fingerprint '%s': not 64 hexadecimal digits: copy the one that 'millrace up' prints"
              .formatted(Text.printable(text)));
    }
    return new Fingerprint(PAIRS.formatHex(HexFormat.of().parseHex(digits)));
  }

  @Override
  public String toString() {
    return text;
  }
}
