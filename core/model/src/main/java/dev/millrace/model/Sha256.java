package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.Digests;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.HexFormat;

/// A SHA-256 digest (FIPS 180-4), written as 64 lower-case hexadecimal digits.
public record Sha256(Bytes value) {
  /// The size of a digest.
  public static final int BYTES = 32;

  public Sha256 {
    Check.that(value.length() == BYTES, "a digest of %d bytes", value.length());
  }

  /// Reads the 64 hexadecimal digits of [#toString].
  ///
  /// @throws MillraceException INVALID_ARGUMENT for anything else
  public static Sha256 parse(String text) {
    if (text.length() != 2 * BYTES || !text.chars().allMatch(HexFormat::isHexDigit)) {
      throw MillraceException.invalid(
          "digest '" + Text.printable(text) + "': not a digest: use 64 hexadecimal digits");
    }
    return new Sha256(Bytes.copyOf(HexFormat.of().parseHex(text)));
  }

  /// The digest of these bytes.
  public static Sha256 of(byte[] bytes) {
    return new Sha256(Bytes.copyOf(Digests.sha256().digest(bytes)));
  }

  /// The digest of a text in UTF-8.
  public static Sha256 ofText(String text) {
    return of(text.getBytes(UTF_8));
  }

  @Override
  public String toString() {
    return Text.hex(value.toArray());
  }
}
