package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/// The encryption that the writer of a version asked for. Every version is sealed, whatever this
/// says. Only a customer's key changes how. See decision 70.
///
/// @param key for [Kind#NAMED] the name that the writer gave, which may be empty; for
///   [Kind#CUSTOMER] a salt and a digest by which the right key is recognised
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
    /// SSE-C: the bytes open only with a key that Millrace does not keep.
    CUSTOMER
  }

  /// The encryption of a version with this customer's key.
  ///
  /// @param salt random, so that two versions do not show that they have the same key
  public static Encryption ofCustomer(Bytes customerKey, long salt) {
    return new Encryption(Kind.CUSTOMER, check(customerKey, HexFormat.of().toHexDigits(salt)));
  }

  private static String check(Bytes customerKey, String salt) {
    String text = "millrace customer key check v1" + salt + Text.hex(customerKey.toArray());
    return salt + Sha256.of(text.getBytes(UTF_8));
  }

  public boolean byCustomer() {
    return kind == Kind.CUSTOMER;
  }

  /// Whether the bytes open with this key, or without one.
  public boolean opensWith(Optional<Bytes> customerKey) {
    if (customerKey.isEmpty() || !byCustomer()) {
      return customerKey.isEmpty() && !byCustomer();
    }
    String check = check(customerKey.get(), key.substring(0, SALT_DIGITS));
    return MessageDigest.isEqual(check.getBytes(UTF_8), key.getBytes(UTF_8));
  }

  /// Fails with ACCESS_DENIED unless [#opensWith].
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
