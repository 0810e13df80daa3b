package dev.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.function.Function;

/// Percent-encoding of UTF-8 text (RFC 3986 section 2.1). A `+` is never a space.
public final class PercentCoding {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentCoding() {}

  /// Encodes all characters except letters, digits and `-._~`.
  public static String encode(String text) {
    StringBuilder out = new StringBuilder(text.length());
    for (byte b : text.getBytes(UTF_8)) {
      if ((b >= 'a' && b <= 'z')
          || (b >= 'A' && b <= 'Z')
          || (b >= '0' && b <= '9')
          || "-._~".indexOf(b) >= 0) {
        out.append((char) b);
      } else {
        HEX.toHexDigits(out.append('%'), b);
      }
    }
    return out.toString();
  }

  /// Decodes a string. Characters that aren't encoded are left unchanged.
  ///
  /// @param refusal creates the exception from its reason, which is either a `%` without two
  ///   hexadecimal digits or invalid UTF-8
  public static String decode(String text, Function<String, RuntimeException> refusal) {
    if (text.indexOf('%') < 0) {
      return text;
    }
    byte[] in = text.getBytes(UTF_8);
    ByteBuffer out = ByteBuffer.allocate(in.length);
    for (int i = 0; i < in.length; i++) {
      if (in[i] != '%') {
        out.put(in[i]);
      } else if (i + 2 < in.length
          && HexFormat.isHexDigit(in[i + 1])
          && HexFormat.isHexDigit(in[i + 2])) {
        out.put(
            (byte) (HexFormat.fromHexDigit(in[i + 1]) << 4 | HexFormat.fromHexDigit(in[i + 2])));
        i += 2;
      } else {
        throw refusal.apply("'%' is not followed by two hexadecimal digits");
      }
    }
    try {
      return UTF_8.newDecoder().decode(out.flip()).toString();
    } catch (CharacterCodingException _) {
      throw refusal.apply("not UTF-8");
    }
  }

  /// Decodes a string in which everything except printable ASCII must be encoded.
  ///
  /// @param what describes the string in error messages, for example `parameter 'key'`
  /// @throws MillraceException INVALID_ARGUMENT
  static String decodeStrictly(String what, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) <= ' ' || text.charAt(i) >= 0x7f) {
        throw malformed(what, text, "has a character that must be percent-encoded");
      }
    }
    return decode(text, why -> malformed(what, text, why));
  }

  private static MillraceException malformed(String what, String text, String why) {
    return MillraceException.invalid(
        what + " '" + Text.printable(text) + "': " + why + ": percent-encode its UTF-8 bytes");
  }
}
