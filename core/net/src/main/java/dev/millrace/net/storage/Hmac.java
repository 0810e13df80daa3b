package dev.millrace.net.storage;

import dev.millrace.base.Bytes;
import dev.millrace.base.Digests;
import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.HKDFParameterSpec;

/// HMAC-SHA256 (RFC 2104) and HKDF-SHA256 (RFC 5869) from the JDK.
final class Hmac {
  /// The length of keys and MACs.
  static final int BYTES = 32;

  private Hmac() {}

  /// Returns the HMAC of the concatenated parts.
  static byte[] of(Bytes key, byte[]... parts) {
    Mac mac = Digests.hmacSha256(key.toArray());
    for (byte[] part : parts) {
      mac.update(part);
    }
    return mac.doFinal();
  }

  /// Derives a key from a uniformly random key.
  ///
  /// @param info the context that selects which key is derived
  static Bytes derive(Bytes key, byte[] info) {
    try {
      return Bytes.copyOf(
          KDF.getInstance("HKDF-SHA256")
              .deriveData(
                  HKDFParameterSpec.ofExtract().addIKM(key.toArray()).thenExpand(info, BYTES)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has HKDF-SHA256", e);
    }
  }
}
