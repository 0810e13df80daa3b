package dev.millrace.s3client.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import java.security.MessageDigest;
import javax.crypto.Mac;

/// The Signature Version 4 signing key for one secret, day and region. Thread-safe.
public final class SigningKey {
  public static final String ALGORITHM = "AWS4-HMAC-SHA256";

  /// Holds the key. Each signature is computed with a clone of this instance.
  private final Mac prototype;

  /// @param scope `DAY/REGION/s3/aws4_request`
  public SigningKey(String secret, String scope) {
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      key = Digests.hmacSha256(key).doFinal(part.getBytes(UTF_8));
    }
    this.prototype = Digests.hmacSha256(key);
  }

  /// Whether `signature` is valid for `text`. The comparison takes constant time.
  public boolean verify(String text, String signature) {
    return MessageDigest.isEqual(sign(text).getBytes(UTF_8), signature.getBytes(UTF_8));
  }

  public String sign(String text) {
    try {
      return Text.hex(((Mac) prototype.clone()).doFinal(text.getBytes(UTF_8)));
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("bug: the JDK's HmacSHA256 can be copied", e);
    }
  }

  /// Returns the SHA-256 of a string in which each character represents one byte, in hexadecimal.
  public static String sha256(String text) {
    return Text.hex(Hasher.digest("SHA-256").finish(text.getBytes(ISO_8859_1)));
  }
}
