package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/// The server-side encryption that the writer of a version requested. Every version is encrypted
/// regardless of this value, and only a customer-provided key (SSE-C) changes how. See decision 70.
///
/// @param key for [Kind#NAMED], the key name that the writer supplied, which may be empty. For
///   [Kind#CUSTOMER], a salt and a digest that are used to verify the customer's key
public record Encryption(Kind kind, String key) {
  public static final Encryption NONE = new Encryption(Kind.NONE, "");
  public static final Encryption MANAGED = new Encryption(Kind.MANAGED, "");

  private static final int SALT_DIGITS = 16;

  public enum Kind {
    NONE,
    /// SSE-S3.
    MANAGED,
    /// SSE-KMS.
    NAMED,
    /// SSE-C: the content can be decrypted only with a key that Millrace doesn't store.
    CUSTOMER
  }

  /// Returns the encryption setting for a version that uses a customer-provided key.
  ///
  /// @param salt a random value, which hides whether two versions use the same key
  public static Encryption ofCustomer(Bytes customerKey, long salt) {
    return new Encryption(
        Kind.CUSTOMER, keyVerifier(customerKey, HexFormat.of().toHexDigits(salt)));
  }

  /// Returns the value of `key` for SSE-C: the salt's `SALT_DIGITS` hexadecimal digits, followed by
  /// a digest of the salt and the customer's key.
  private static String keyVerifier(Bytes customerKey, String salt) {
    String text = "millrace customer key check v1" + salt + Text.hex(customerKey.toArray());
    return salt + Sha256.of(text.getBytes(UTF_8));
  }

  public boolean byCustomer() {
    return kind == Kind.CUSTOMER;
  }

  /// Whether the given customer key is the right one. For a version without SSE-C, the key must be
  /// absent.
  public boolean opensWith(Optional<Bytes> customerKey) {
    if (customerKey.isEmpty() || !byCustomer()) {
      return customerKey.isEmpty() && !byCustomer();
    }
    String check = keyVerifier(customerKey.get(), key.substring(0, SALT_DIGITS));
    return MessageDigest.isEqual(check.getBytes(UTF_8), key.getBytes(UTF_8));
  }

  /// Throws ACCESS_DENIED if [#opensWith] returns false.
  public void require(Optional<Bytes> customerKey) {
    if (!opensWith(customerKey)) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          byCustomer()
              ? "file: it is encrypted with a customer-provided key (SSE-C): read it with an S3 client that has this key"
              : "file: it is not encrypted with a customer-provided key: omit the key");
    }
  }
}
