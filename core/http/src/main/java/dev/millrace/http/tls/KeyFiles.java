package dev.millrace.http.tls;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;

/// The paths of the PEM files that hold a [Credential]'s certificate chain and private key. Both
/// may be in the same file.
///
/// @param key an RSA, ECDSA or EdDSA key without a passphrase, in PKCS #8, PKCS #1 or SEC 1
public record KeyFiles(Path certificate, Path key) {
  /// Reads the key and its certificates. Throws CONFIGURATION, also for a key that does not belong
  /// to the certificate.
  Credential read() {
    List<X509Certificate> chain = Pem.certificates(certificate);
    PublicKey certified = chain.getFirst().getPublicKey();
    var encoded = new PKCS8EncodedKeySpec(readPkcs8());
    GeneralSecurityException cause = null;
    try {
      PrivateKey privateKey =
          KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(encoded);
      if (isKeyPair(privateKey, certified)) {
        return new Credential(privateKey, chain);
      }
    } catch (GeneralSecurityException e) {
      cause = e;
    }
    throw Pem.configurationError(
        key,
        "its key does not match the first certificate in %s: use the RSA, ECDSA or EdDSA key that belongs to that certificate, and list the issuer certificates after it"
            .formatted(certificate),
        cause);
  }

  private byte[] readPkcs8() {
    try (PEMParser parser = new PEMParser(new StringReader(Pem.text(key)))) {
      for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
        if (block instanceof PEMKeyPair pair) {
          return pair.getPrivateKeyInfo().getEncoded();
        }
        if (block instanceof PrivateKeyInfo info) {
          return info.getEncoded();
        }
        if (block instanceof PEMEncryptedKeyPair || block instanceof PKCS8EncryptedPrivateKeyInfo) {
          throw Pem.configurationError(
              key, "its key has a passphrase: remove it with 'openssl pkey'", null);
        }
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw Pem.configurationError(key, "it is damaged, or not PEM: copy the file again", e);
    }
    throw Pem.configurationError(
        key, "it has no private key: set api.key to the PEM file that contains the key", null);
  }

  private static boolean isKeyPair(PrivateKey privateKey, PublicKey certified)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (privateKey.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> privateKey.getAlgorithm();
            });
    signature.initSign(privateKey);
    signature.update(certified.getEncoded());
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update(certified.getEncoded());
    return signature.verify(signed);
  }

  /// A text that changes when either file does.
  String changeStamp() {
    return changeStamp(certificate) + " " + changeStamp(key);
  }

  private static String changeStamp(Path file) {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return "%s %s %s %s"
          .formatted(
              found.fileKey(), found.lastModifiedTime(), found.size(), Files.isReadable(file));
    } catch (IOException _) {
      return "missing";
    }
  }
}
