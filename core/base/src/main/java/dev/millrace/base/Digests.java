package dev.millrace.base;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Creates the digests and HMACs that every JDK provides. Each call returns a new instance, which
/// isn't thread-safe.
public final class Digests {
  private Digests() {}

  public static MessageDigest md5() {
    return forAlgorithm("MD5");
  }

  public static MessageDigest sha256() {
    return forAlgorithm("SHA-256");
  }

  /// Returns the digest that has this name in the JDK, such as `SHA-1`.
  public static MessageDigest forAlgorithm(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("bug: every JDK has " + algorithm, e);
    }
  }

  public static Mac hmacSha1(byte[] key) {
    return hmac("HmacSHA1", key);
  }

  public static Mac hmacSha256(byte[] key) {
    return hmac("HmacSHA256", key);
  }

  private static Mac hmac(String algorithm, byte[] key) {
    try {
      Mac mac = Mac.getInstance(algorithm);
      mac.init(new SecretKeySpec(key, algorithm));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has " + algorithm, e);
    }
  }
}
