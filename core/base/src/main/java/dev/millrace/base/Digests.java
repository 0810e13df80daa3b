package dev.millrace.base;

import java.io.OutputStream;
import java.security.DigestOutputStream;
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

  /// Bytes that can be written to a stream.
  @FunctionalInterface
  public interface Content<E extends Exception> {
    void writeTo(OutputStream sink) throws E;
  }

  /// The MD5 of `content` in hexadecimal, as in an ETag.
  public static <E extends Exception> String md5Hex(Content<E> content) throws E {
    MessageDigest md5 = md5();
    content.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), md5));
    return Text.hex(md5.digest());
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
